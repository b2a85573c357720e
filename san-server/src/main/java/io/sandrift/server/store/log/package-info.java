/**
 * The write log of one disk: a ring in which small writes become durable together, with one access.
 *
 * <p>Called by the store, which applies the writes and makes the checkpoints. The event loops write
 * the ring, or else one thread of its own. Knows files and views, but no slots and no index.
 */
@NullMarked
package io.sandrift.server.store.log;

import org.jspecify.annotations.NullMarked;
