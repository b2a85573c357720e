/**
 * The commands under {@code repartition}, and their tables.
 *
 * <p>They run on the main thread, and reach the cluster only through the admin API.
 */
@NullMarked
package io.sandrift.volume.cli.repartition;

import org.jspecify.annotations.NullMarked;
