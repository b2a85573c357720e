/**
 * The commands under {@code session} and {@code policy}, and their tables.
 *
 * <p>They run on the main thread, and reach the cluster only through the admin API.
 */
@NullMarked
package io.sandrift.volume.cli.session;

import org.jspecify.annotations.NullMarked;
