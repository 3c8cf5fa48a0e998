/**
 * Message bytes in the store: stored in chunks with a summary, kept while referenced, and
 * garbage-collected some time after the last reference is gone.
 *
 * <p>A content and all references to it are in one partition, the account's. Small contents are
 * written in the batch of the event that refers to them ({@link
 * dev.staffetta.store.content.ContentBatchWriter}), large ones before it ({@link
 * dev.staffetta.store.content.StoredContentStore}), from any node, except perhaps for their last
 * batch ({@link dev.staffetta.store.content.ContentTail}). Contents are immutable, so any replica
 * that has one may serve it ({@code ContentValueReader}).
 */
package dev.staffetta.store.content;
