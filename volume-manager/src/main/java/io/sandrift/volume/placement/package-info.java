/**
 * Replica placement: chooses the servers that hold each partition, for new volumes and for rebuilds
 * and moves. It uses no I/O or clock, and keeps no state.
 *
 * <p>Called wherever a partition map is created or changed, on any thread.
 *
 * <p>Servers are drawn by weight. They are drawn by free space instead if they are unequal or have
 * added disks, unless one sets {@code server.weight}; up to twelve servers are then all used. A
 * drained server keeps its copies and gets no new ones, but hands over the primary role.
 */
@NullMarked
package io.sandrift.volume.placement;

import org.jspecify.annotations.NullMarked;
