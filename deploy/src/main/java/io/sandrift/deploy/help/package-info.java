/**
 * Guides users through the tree of commands: the parts that every {@code --help} shares, answers to
 * wrong command lines, and completion.
 *
 * <p>Called by the launcher, on the main thread. Knows commands only by picocli's model of them.
 * Imports the module volume-cli, and volume-manager's {@code text}.
 */
@NullMarked
package io.sandrift.deploy.help;

import org.jspecify.annotations.NullMarked;
