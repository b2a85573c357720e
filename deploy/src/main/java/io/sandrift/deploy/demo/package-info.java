/**
 * {@code sandrift demo}: a cluster on one machine, for trying out features and failures. Runs on
 * the command's thread, and is stopped by the JVM's shutdown hook. May import all modules.
 *
 * <p>The demo plays its scenes in its own process, and shares three small files with its servers
 * ({@code DemoFiles}). Only such servers have the route {@code /v1/demo} and the demo's buttons in
 * the dashboard.
 */
@NullMarked
package io.sandrift.deploy.demo;

import org.jspecify.annotations.NullMarked;
