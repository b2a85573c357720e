/**
 * The dashboard: plain HTML, CSS and ES modules that call the admin API, kept as resources beside
 * this package and served by every server. Charts are drawn by uPlot, which is served from its own
 * jar. docs/tasks/dashboard.md describes the folders.
 *
 * <p>Called by the admin server, on its threads.
 */
@NullMarked
package io.sandrift.volume.dashboard;

import org.jspecify.annotations.NullMarked;
