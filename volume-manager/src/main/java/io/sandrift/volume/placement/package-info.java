/**
 * Replica placement: chooses the servers that hold each partition, for new volumes and for rebuilds
 * and moves. It uses no I/O or clock, and keeps no state.
 *
 * <p>Called wherever a partition map is created or changed, on any thread.
 */
@NullMarked
package io.sandrift.volume.placement;

import org.jspecify.annotations.NullMarked;
