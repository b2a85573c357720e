/**
 * The extent index in RocksDB: which slot holds each unit, and the layers of snapshots. Also its
 * caches in memory, and the summary that a start reads.
 *
 * <p>Called by the store, on event loops and the store's threads.
 */
@NullMarked
package io.sandrift.server.store.index;

import org.jspecify.annotations.NullMarked;
