/**
 * Counts the space that a store and its volumes use, decides whether a write fits, and makes freed
 * slots usable again.
 *
 * <p>Called for each write, on any thread. One thread clears freed slots, and another recounts the
 * space after a crash. It imports {@code sync} and what that may import.
 */
@NullMarked
package io.sandrift.server.store.space;

import org.jspecify.annotations.NullMarked;
