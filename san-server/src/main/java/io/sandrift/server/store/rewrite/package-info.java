/**
 * Compresses cold stripe units, and decompresses those that are to change, by moving them to new
 * slots. The format of such a slot is in {@code compression}.
 *
 * <p>Called for the changes that may meet a compressed unit. It has a pool for those, and one
 * thread for the background work. It imports {@code scrub}, {@code unit} and what that may import.
 */
@NullMarked
package io.sandrift.server.store.rewrite;

import org.jspecify.annotations.NullMarked;
