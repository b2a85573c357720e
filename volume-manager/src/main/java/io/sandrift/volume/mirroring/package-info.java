/**
 * The values about mirrors that stored records and the admin API's answers share. They are plain
 * values for any thread, and their names are stored and released.
 *
 * <p>The work itself is in {@code io.sandrift.server.mirroring}.
 */
@NullMarked
package io.sandrift.volume.mirroring;

import org.jspecify.annotations.NullMarked;
