package dev.staffetta.spf;

import java.util.Optional;

/**
 * The outcome of an SPF check: whether the client is authorized to send the message.
 *
 * @param identity by which name it was checked
 * @param domain that name, as the client said it: not to be written anywhere without care
 * @param reason in a sentence without a full stop, in printable ASCII
 * @param explanation what the domain wants a sender to be told who fails (RFC 7208 6.2): a remote
 *     server's text, in printable ASCII, of one line
 */
public record SpfVerdict(
    SpfResult result,
    SpfIdentity identity,
    String domain,
    String reason,
    Optional<String> explanation) {}
