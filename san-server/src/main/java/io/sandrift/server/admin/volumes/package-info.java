/**
 * The admin API's resources for volumes: creation, size, properties, replicas, recovery, access
 * lists, limits and diagnosis.
 *
 * <p>The node registers these resources, and they run on the admin API's threads.
 */
@NullMarked
package io.sandrift.server.admin.volumes;

import org.jspecify.annotations.NullMarked;
