/**
 * A replica's data: message bodies in append-only volume files, and everything else in LevelDB.
 * Start at {@link dev.staffetta.store.volume.ReplicaStore}, which hides the difference from readers
 * and from the state machine.
 *
 * <p>The value of a chunk key is appended to a volume as a {@code ChunkRecord}, and LevelDB gets a
 * {@code ChunkPointer}. Each replica lays out its volumes by itself; the Raft log has the plain
 * values. Three rules make this safe against power failure:
 *
 * <ol>
 *   <li>Applying an entry does not fsync, but its volume is fsynced before each synced write of
 *       LevelDB. At startup, {@code VolumeRecovery} takes back writes whose bytes did not reach the
 *       disk, and the Raft log replays them.
 *   <li>Chunks that the log cannot replay (compacted, migrated, repaired or fetched ones) are
 *       fsynced before a pointer refers to them.
 *   <li>A volume is deleted only when LevelDB has durably dropped it and no reader can need it.
 * </ol>
 */
package dev.staffetta.store.volume;
