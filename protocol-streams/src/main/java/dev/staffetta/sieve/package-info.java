/**
 * The Sieve interpreter (RFC 5228), which filters an account's mail as a function of a script and a
 * message. It accesses no mailbox and sends nothing: it returns {@link
 * dev.staffetta.sieve.SieveAction}s for others to execute.
 *
 * <p>The path of a script: {@link dev.staffetta.sieve.SieveLexer} tokenizes it, {@link
 * dev.staffetta.sieve.SieveParser} builds purely syntactic {@link
 * dev.staffetta.sieve.SieveCommand}s, and {@link dev.staffetta.sieve.SieveBlock} compiles each and
 * checks its {@link dev.staffetta.sieve.SieveArguments}. The resulting {@link
 * dev.staffetta.sieve.SieveInstruction}s and {@link dev.staffetta.sieve.SieveCondition}s run on a
 * message in a {@link dev.staffetta.sieve.SieveExecution}. {@link dev.staffetta.sieve.SieveLimits}
 * bounds the cost of a script. A {@link dev.staffetta.sieve.SieveProgram} runs several scripts in
 * sequence, and resolves their includes.
 *
 * <p>Strings are compared octet by octet (RFC 5228 2.7.2), so within this package a string holds
 * one UTF-8 octet per char; see {@link dev.staffetta.sieve.OctetStrings}.
 */
package dev.staffetta.sieve;
