/**
 * Partition maps, which say which servers hold each partition of a volume, and their storage in
 * ZooKeeper. A map is in one of two locations:
 *
 * <pre>
 *                                        as placed           migrated
 *   /sandrift/volumes/&lt;name&gt;/partitions  the map, format 1   a pointer, format 2
 *   /sandrift/maps/&lt;id&gt;                                      the map, format 2 or 3
 * </pre>
 *
 * <p>A map without replicas is placed where servers of all versions read it. It migrates once all
 * servers know the other place, or with its first replica: in one transaction, permanently, and its
 * version numbers continue. The pointer makes an older server refuse the volume. Without the
 * pointer, that server would find no map and place the volume again.
 *
 * <p>A server reads a map when it publishes the volume. Repartitioning and the replicas change it.
 * Maps are immutable values; {@code PartitionMaps} blocks on ZooKeeper, so it must never run on an
 * event loop.
 */
@NullMarked
package io.sandrift.volume.partition;

import org.jspecify.annotations.NullMarked;
