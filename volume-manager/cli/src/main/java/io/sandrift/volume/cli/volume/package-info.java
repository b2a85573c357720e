/**
 * The commands under {@code volume}, and their tables.
 *
 * <p>They run on the main thread, and reach the cluster only through the admin API.
 */
@NullMarked
package io.sandrift.volume.cli.volume;

import org.jspecify.annotations.NullMarked;
