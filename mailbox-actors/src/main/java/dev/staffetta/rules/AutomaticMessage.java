package dev.staffetta.rules;

import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailAddress;
import java.time.Duration;
import org.apache.pekko.util.ByteString;

/**
 * A vacation auto-reply or Sieve notification that is ready to be sent.
 *
 * @param kind a sender who had one of this kind lately gets no other
 * @param interval how long ago that must be
 * @param from whose domain signs it
 * @param content names it; the same for the same mail
 * @param message without its Return-Path
 */
public record AutomaticMessage(
    String kind,
    Duration interval,
    MailAddress from,
    MailAddress to,
    ContentId content,
    ByteString message) {}
