/**
 * The life of a logged write: which writes go to the write log, when their records are applied,
 * retired or revoked, and how they are replayed after a crash. The ring itself is in {@code log}.
 *
 * <p>Called by the lineages and the replicas, on event loops and the store's threads. One thread
 * runs the checkpoints. It imports {@code log}, {@code space} and what that may import, and reaches
 * a lineage's data only through {@code LineageLog.Target}.
 */
@NullMarked
package io.sandrift.server.store.logged;

import org.jspecify.annotations.NullMarked;
