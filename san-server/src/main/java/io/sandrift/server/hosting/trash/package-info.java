/**
 * Keeps deleted volumes in a trash, and purges them when their retention expires or their space is
 * needed.
 *
 * <p>Called by the admin API, by snapshot operations that reach a limit, and by writes that find no
 * space. Background purging runs on the thread {@code trash}. It depends on the store's usage
 * figures and on volume-manager.
 */
@NullMarked
package io.sandrift.server.hosting.trash;

import org.jspecify.annotations.NullMarked;
