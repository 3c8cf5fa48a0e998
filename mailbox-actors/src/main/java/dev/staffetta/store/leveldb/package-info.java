/**
 * One replica's keys and values on disk: LevelDB, native or the Java port, behind {@code
 * LevelDbStore}. Independent of Raft: the writer says which log entry it is applying.
 */
package dev.staffetta.store.leveldb;
