/** Search, order and pages of long lists. Pure; called on any thread. */
@NullMarked
package io.sandrift.volume.listing;

import org.jspecify.annotations.NullMarked;
