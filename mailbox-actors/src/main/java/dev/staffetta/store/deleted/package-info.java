/**
 * What undelete keeps in the store. Entities write some of it in the batches of their events, so
 * this package depends on none of them. {@link dev.staffetta.store.deleted.UndeleteKeys} has the
 * layout.
 */
package dev.staffetta.store.deleted;
