/**
 * The program {@code sandrift}: its root command, the demo, and the launcher's entry point.
 *
 * <p>Called by the launcher, on the process's main thread. May import every module's commands;
 * nothing imports this package.
 */
@NullMarked
package io.sandrift.deploy;

import org.jspecify.annotations.NullMarked;
