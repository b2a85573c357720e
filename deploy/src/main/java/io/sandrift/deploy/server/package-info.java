/**
 * The command {@code sandrift server}: reads the settings, runs one server in the foreground, and
 * stops it at a signal. It is here so that the server itself doesn't depend on the command line.
 */
@NullMarked
package io.sandrift.deploy.server;

import org.jspecify.annotations.NullMarked;
