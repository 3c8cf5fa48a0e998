/**
 * Parses command lines and formats replies according to RFC 5321 and its extensions. Pure
 * functions: one parser for command lines, and one for addresses, which other packages also use to
 * parse and format them.
 */
package dev.staffetta.smtp.grammar;
