/**
 * The passes over all snapshot layers of a lineage: freeing what no view needs any more, listing
 * the changes between two views, and measuring each view's space.
 *
 * <p>They are called through {@code LineageStore}, and block the caller's thread. It imports {@code
 * rewrite} and what that may import.
 */
@NullMarked
package io.sandrift.server.store.snapshot;

import org.jspecify.annotations.NullMarked;
