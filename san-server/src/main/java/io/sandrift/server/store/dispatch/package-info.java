/**
 * Decides on which thread a store's I/O runs, so that no event loop waits for a disk, and owns the
 * thread pools.
 *
 * <p>Called for each request, on any thread. It knows neither slots nor the index: of the store, it
 * imports only {@code file}.
 */
@NullMarked
package io.sandrift.server.store.dispatch;

import org.jspecify.annotations.NullMarked;
