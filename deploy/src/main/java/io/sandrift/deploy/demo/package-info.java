/**
 * {@code sandrift demo}: a cluster on one machine, for trying out features and failures. Runs on
 * the command's thread, and is stopped by the JVM's shutdown hook. May import all modules.
 */
@NullMarked
package io.sandrift.deploy.demo;

import org.jspecify.annotations.NullMarked;
