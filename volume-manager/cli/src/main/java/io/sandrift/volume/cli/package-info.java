/**
 * The parts that all administration commands share: the admin API's client, output formats, exit
 * codes, and the reporting of failures. The commands are in the subpackages.
 *
 * <p>Called by the root command, on the program's main thread. A command is a process of its own
 * and should feel instant, so it loads no more classes than it needs.
 */
@NullMarked
package io.sandrift.volume.cli;

import org.jspecify.annotations.NullMarked;
