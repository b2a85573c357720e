/**
 * The write-ahead log of one disk: a ring in which many small writes become durable with one disk
 * write.
 *
 * <p>Called by the store, which applies the writes and runs the checkpoints. The event loops write
 * the ring, or else the log's own thread does. It knows files and views, but neither slots nor the
 * index.
 */
@NullMarked
package io.sandrift.server.store.log;

import org.jspecify.annotations.NullMarked;
