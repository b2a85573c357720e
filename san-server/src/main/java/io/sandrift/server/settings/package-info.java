/**
 * Declares the server's settings, and reads them from a YAML file, environment variables and flags.
 * Each of these sources overrides the ones before it.
 *
 * <p>Called when a server starts, on the starting thread, and by {@code server --help-settings}.
 * Imports Jackson's YAML, the catalog's {@code ByteSize}, and the value types of the features that
 * are set.
 */
@NullMarked
package io.sandrift.server.settings;

import org.jspecify.annotations.NullMarked;
