/**
 * {@code sandrift mirror}: pairs of clusters, mirrors, and the switches between their sites.
 *
 * <p>Commands run on the main thread, except that {@code --all} handles a few mirrors at once. They
 * use only the admin API; the servers do the work.
 */
@NullMarked
package io.sandrift.volume.cli.mirroring;

import org.jspecify.annotations.NullMarked;
