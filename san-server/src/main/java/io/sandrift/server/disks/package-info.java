/**
 * Adds, finds, watches, empties and removes this server's disks.
 *
 * <p>The node starts {@link io.sandrift.server.disks.DiskService}, and the admin API calls it.
 * Whatever may wait for an added disk runs on a thread that no other disk needs. It may import
 * {@code hosting}, {@code replication} and {@code store}.
 */
@NullMarked
package io.sandrift.server.disks;

import org.jspecify.annotations.NullMarked;
