/**
 * Reads and changes one stripe unit under its lock: its slots, its snapshot layers, and their
 * records in the index.
 *
 * <p>Everything here runs on the calling thread. Other packages enter through {@code UnitIo}, which
 * takes the lock. It imports {@code logged} and what that may import.
 */
@NullMarked
package io.sandrift.server.store.unit;

import org.jspecify.annotations.NullMarked;
