/**
 * Partition maps, which say which servers hold each partition of a volume, and their storage in
 * ZooKeeper. A map is at {@code /sandrift/maps/<id>}. A pointer at {@code
 * /sandrift/volumes/<name>/partitions} leads from a volume's name to its map, and keeps the volume
 * from being placed again. Releases up to 0.7 stored some maps in the pointer's place; {@code
 * MapMigration} moves them when a server starts.
 *
 * <p>A server reads a map when it publishes the volume. Repartitioning and the replicas change it.
 * Maps are immutable values; {@code PartitionMaps} blocks on ZooKeeper, so it must never run on an
 * event loop.
 */
@NullMarked
package io.sandrift.volume.partition;

import org.jspecify.annotations.NullMarked;
