/**
 * The commands under {@code access} and {@code user}, and their tables.
 *
 * <p>They run on the main thread, and reach the cluster only through the admin API.
 */
@NullMarked
package io.sandrift.volume.cli.access;

import org.jspecify.annotations.NullMarked;
