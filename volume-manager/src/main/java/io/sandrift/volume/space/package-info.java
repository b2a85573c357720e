/**
 * Space accounting: how full disks and servers are, and which of them may receive a replica. No
 * I/O, no clock, no shared state.
 *
 * <p>Called by all code that moves replicas or warns about space, on any thread.
 */
@NullMarked
package io.sandrift.volume.space;

import org.jspecify.annotations.NullMarked;
