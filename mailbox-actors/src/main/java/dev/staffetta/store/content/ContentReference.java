package dev.staffetta.store.content;

import dev.staffetta.model.ContentId;

/**
 * A reference from an entity to a content; the content is kept while the reference exists.
 *
 * @param number what of the entity: a mailbox's message by its UID, a queue's item by its number
 */
public record ContentReference(ContentId content, long number) {}
