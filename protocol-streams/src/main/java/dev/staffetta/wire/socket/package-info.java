/**
 * TCP connections as the ends of streams: bytes in, bytes out. Knows nothing of TLS or of a
 * protocol; what is made of the bytes begins in {@link dev.staffetta.wire.ConnectionFlow}.
 *
 * <p>{@link dev.staffetta.wire.socket.Sockets} listens and connects.
 */
package dev.staffetta.wire.socket;
