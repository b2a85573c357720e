/**
 * The write log of one disk: a ring in which small writes become durable together, with one access.
 *
 * <p>Called by the store, which applies the writes and makes the checkpoints. One thread of its own
 * writes the ring. Knows files and views, but no slots and no index.
 */
@NullMarked
package io.sandrift.server.store.log;

import org.jspecify.annotations.NullMarked;
