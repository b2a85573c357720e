/**
 * What one server contributes to a support bundle, and the removal of secrets from it. Nothing here
 * reads the data directory, so a bundle holds no volume data, and can be made beside a hung disk.
 *
 * <p>Runs on the admin API's threads.
 */
@NullMarked
package io.sandrift.server.monitoring.support;

import org.jspecify.annotations.NullMarked;
