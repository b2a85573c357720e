/**
 * Protects snapshots and clones from a ZooKeeper that was restored from an older copy. Each server
 * keeps the newest state of each lineage beside its store.
 *
 * <p>Asked before a lineage is opened or collected; writes on {@code lineage-copies}. Imports alert
 * and volume-manager.
 */
@NullMarked
package io.sandrift.server.rewind;

import org.jspecify.annotations.NullMarked;
