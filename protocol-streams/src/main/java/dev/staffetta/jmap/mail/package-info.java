/**
 * JMAP for Mail (RFC 8621). Each method is a small class, listed in {@link
 * dev.staffetta.jmap.mail.MailMethods}. Methods read an account's emails from {@link
 * dev.staffetta.ports.EmailIndex} and make changes through the same ports as IMAP, {@link
 * dev.staffetta.ports.Mailboxes} and {@link dev.staffetta.ports.Folders}. {@code jmap.mail.index}
 * implements the read side.
 */
package dev.staffetta.jmap.mail;
