/**
 * TCP connections as stream endpoints. Independent of TLS and protocols, which begin at {@link
 * dev.staffetta.wire.ConnectionFlow}.
 *
 * <p>{@link dev.staffetta.wire.socket.TcpSockets} listens and connects.
 */
package dev.staffetta.wire.socket;
