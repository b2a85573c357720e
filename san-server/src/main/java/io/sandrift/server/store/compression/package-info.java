/**
 * The format of compressed stripe units, how they are read, and the ages that tell which units are
 * cold. Nothing here changes a slot: the store's {@code UnitRewriter} writes a new one.
 *
 * <p>See docs/decisions/0026-cold-units-are-compressed.md.
 */
@NullMarked
package io.sandrift.server.store.compression;

import org.jspecify.annotations.NullMarked;
