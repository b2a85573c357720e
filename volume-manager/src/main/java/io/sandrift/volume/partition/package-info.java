/**
 * Partition maps, which say which servers hold each partition of a volume, and their storage in
 * ZooKeeper. A map is in one of two locations:
 *
 * <pre>
 *                                        old location        current location
 *   /sandrift/volumes/&lt;name&gt;/partitions  the map, format 1   a pointer, format 2
 *   /sandrift/maps/&lt;id&gt;                                      the map, format 2 or 3
 * </pre>
 *
 * <p>Every new map is created in the current location. Servers up to 0.7 create a map without
 * replicas in the old one. It migrates in the background, or with its first replica: in one
 * transaction, permanently, and its version numbers continue. The pointer leads from a volume's
 * name to its map, and keeps a server of any version from placing the volume again.
 *
 * <p>A server reads a map when it publishes the volume. Repartitioning and the replicas change it.
 * Maps are immutable values; {@code PartitionMaps} blocks on ZooKeeper, so it must never run on an
 * event loop.
 */
@NullMarked
package io.sandrift.volume.partition;

import org.jspecify.annotations.NullMarked;
