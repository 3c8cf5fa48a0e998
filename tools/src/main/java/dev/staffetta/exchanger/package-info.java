/**
 * Lightweight in-process SMTP servers that receive the outbound mail of load tests. They pass each
 * message to an {@link dev.staffetta.exchanger.ExchangerListener} and discard it. For scripted
 * dialogues and TLS, use {@code dev.staffetta.smtp.sink}.
 */
package dev.staffetta.exchanger;
