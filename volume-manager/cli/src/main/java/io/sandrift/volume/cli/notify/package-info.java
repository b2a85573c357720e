/**
 * {@code sandrift notify}: channels and silences.
 *
 * <p>Runs on the command's thread, and uses only the admin API.
 */
@NullMarked
package io.sandrift.volume.cli.notify;

import org.jspecify.annotations.NullMarked;
