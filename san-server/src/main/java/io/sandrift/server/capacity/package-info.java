/**
 * What thin volumes were promised against the space there is, and when a disk will be full. It
 * warns, and refuses nothing.
 *
 * <p>Called on any thread. Imports trend, alert, admin and the lower modules.
 */
@NullMarked
package io.sandrift.server.capacity;

import org.jspecify.annotations.NullMarked;
