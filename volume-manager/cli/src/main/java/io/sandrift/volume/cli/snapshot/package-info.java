/**
 * The commands under {@code snapshot}, and their tables.
 *
 * <p>They run on the main thread, and reach the cluster only through the admin API.
 */
@NullMarked
package io.sandrift.volume.cli.snapshot;

import org.jspecify.annotations.NullMarked;
