/** Measures what the same messages cost by JMAP and by IMAP, and webmail's first screen. */
package dev.staffetta.load.web;
