/** Searching, sorting and pagination of long lists. No I/O; called on any thread. */
@NullMarked
package io.sandrift.volume.listing;

import org.jspecify.annotations.NullMarked;
