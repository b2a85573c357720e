/**
 * Adds, finds, watches, empties and removes this server's disks.
 *
 * <p>The node starts {@link io.sandrift.server.disks.DiskService}, and the admin API calls it.
 * Whatever may wait for an added disk runs on a thread that no other disk needs. It may import
 * {@code hosting}, {@code replication} and {@code store}.
 *
 * <p>{@code MovePolicy} decides from a disk's use and health what happens to each copy on it, and
 * {@code DiskMover} carries that out, one move at a time. {@code Relocation} copies a partition to
 * another disk, and ends like a restart of that replica. {@code OrphanedCopySweeper} then erases
 * the source, if {@code LocationChoice} allows it. See docs/contributing/erasing-data.md.
 */
@NullMarked
package io.sandrift.server.disks;

import org.jspecify.annotations.NullMarked;
