/**
 * Lets background work sleep while there is none, so that an idle server costs next to nothing.
 *
 * <p>Called by any part of a server, on any thread. Imports nothing of Sandrift.
 */
@NullMarked
package io.sandrift.load.idle;

import org.jspecify.annotations.NullMarked;
