/**
 * The commands under {@code cluster}, {@code server}, {@code store}, {@code operation}, {@code
 * audit}, {@code load} and {@code top}, and their tables.
 *
 * <p>They run on the main thread, and reach the cluster only through the admin API.
 */
@NullMarked
package io.sandrift.volume.cli.cluster;

import org.jspecify.annotations.NullMarked;
