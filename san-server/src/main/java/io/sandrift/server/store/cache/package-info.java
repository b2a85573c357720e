/**
 * The in-memory cache that all stores of a server share for metadata that they can read again.
 * Called by any thread; does no I/O, and imports nothing of the store.
 */
@NullMarked
package io.sandrift.server.store.cache;

import org.jspecify.annotations.NullMarked;
