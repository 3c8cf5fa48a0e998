/**
 * The Sieve interpreter (RFC 5228), which filters an account's mail as a function of a script and a
 * message. It accesses no mailbox and sends nothing: it returns {@link dev.staffetta.sieve.Action}s
 * for others to execute.
 *
 * <p>The path of a script: {@link dev.staffetta.sieve.Lexer} tokenizes it, {@link
 * dev.staffetta.sieve.ScriptParser} builds purely syntactic {@link dev.staffetta.sieve.Command}s,
 * and {@link dev.staffetta.sieve.Block} compiles each and checks its {@link
 * dev.staffetta.sieve.Arguments}. The resulting {@link dev.staffetta.sieve.Instruction}s and {@link
 * dev.staffetta.sieve.Condition}s run on a message in a {@link dev.staffetta.sieve.Run}. {@link
 * dev.staffetta.sieve.SieveLimits} bounds the cost of a script.
 *
 * <p>Strings are compared octet by octet (RFC 5228 2.7.2), so within this package a string holds
 * one UTF-8 octet per char; see {@link dev.staffetta.sieve.Octets}.
 */
package dev.staffetta.sieve;
