/**
 * Slots in the extent files: which are free, where they lie, and the steady write-back that keeps
 * flushes short.
 *
 * <p>Called by the store, which also supplies the write-back thread.
 */
@NullMarked
package io.sandrift.server.store.slot;

import org.jspecify.annotations.NullMarked;
