/**
 * The files in a node's directory other than LevelDB: replica directories, their Raft log files,
 * which a crash may have left torn, and small files that are written atomically. {@code
 * DiskSpaceMonitor} reports low disk space.
 */
package dev.staffetta.store.disk;
