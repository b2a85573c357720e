/**
 * {@code sandrift volume import} and {@code export}: chooses a source and a sink of {@code images},
 * and prepares the volume at the admin API.
 *
 * <p>Called from the root command, on the main thread. Logs in as {@code client} does.
 */
@NullMarked
package io.sandrift.deploy.images.command;

import org.jspecify.annotations.NullMarked;
