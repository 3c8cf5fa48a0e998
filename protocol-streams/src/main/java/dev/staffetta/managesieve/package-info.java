/**
 * ManageSieve (RFC 5804), with which mail clients read and change an account's Sieve scripts.
 * Sockets and storage are behind {@link dev.staffetta.wire} and {@link dev.staffetta.ports};
 * scripts are interpreted in {@link dev.staffetta.sieve}.
 *
 * <p>The path of a command: {@link dev.staffetta.managesieve.ManageSieveFramer} collects its line
 * and literals, {@link dev.staffetta.managesieve.ManageSieveSession} passes the frame to the
 * current {@link dev.staffetta.managesieve.ManageSieveInputHandler}, {@link
 * dev.staffetta.managesieve.ManageSieveCommandParser} parses it into a {@link
 * dev.staffetta.managesieve.ManageSieveCommand}, and {@link
 * dev.staffetta.managesieve.ManageSieveCommandHandler} replies, or first requests a {@link
 * dev.staffetta.managesieve.ManageSieveEffect}. {@link
 * dev.staffetta.managesieve.ManageSieveReplies} produces replies directly as bytes.
 */
package dev.staffetta.managesieve;
