/** The clients and checks of {@code nemesis --groupware}. */
package dev.staffetta.nemesis.groupware;
