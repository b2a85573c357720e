/**
 * Copies and compares stripe units between stores, with all their snapshot layers. It has the
 * format of such a copy, and reads, restores and hashes it.
 *
 * <p>Resyncs and moves use it through {@code LineageStore}, on the store's threads for copies. It
 * imports {@code unit}, and the packages of the files and layers.
 */
@NullMarked
package io.sandrift.server.store.history;

import org.jspecify.annotations.NullMarked;
