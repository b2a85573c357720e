/**
 * Membership of the ZooKeeper ensemble that Sandrift runs itself: which machines belong to it (the
 * roster), which may join, and which vote.
 *
 * <p>{@link io.sandrift.load.ensemble.roster.RosterZnodes} blocks on ZooKeeper. All else is
 * immutable, and does no I/O. Uses {@code load.ensemble} and {@code load.json}.
 */
@NullMarked
package io.sandrift.load.ensemble.roster;

import org.jspecify.annotations.NullMarked;
