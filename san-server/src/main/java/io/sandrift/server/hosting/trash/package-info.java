/**
 * Keeps deleted volumes for a while, and purges them when their time is over or their space is
 * needed.
 *
 * <p>Called by the admin API, by snapshots that meet a limit, and by writes that find no space.
 * Purging in the background runs on the thread {@code trash}. Imports the store's usage and
 * volume-manager.
 */
@NullMarked
package io.sandrift.server.hosting.trash;

import org.jspecify.annotations.NullMarked;
