/**
 * Keeps chosen volumes up to date at a second cluster, and lets the two sites swap roles. A
 * <em>mirror</em> is a group of volumes, and a <em>recovery point</em> is a snapshot of all of them
 * at one moment. The standby site pulls each point from the active one, so nothing changes on the
 * path of a write.
 *
 * <p>The admin API calls {@link io.sandrift.server.mirroring.Mirroring}. The thread {@code mirrors}
 * starts the work that is due, which runs on {@code mirror-*}. All state is in ZooKeeper. The
 * packages below this one build on each other: {@code state}, then {@code site} and {@code link},
 * then {@code transfer}. See docs/decisions/0024-mirrors.md.
 */
@NullMarked
package io.sandrift.server.mirroring;

import org.jspecify.annotations.NullMarked;
