/**
 * The admin API's resources for volumes: creation, size, properties, replicas, recovery, access
 * lists, limits and diagnosis.
 *
 * <p>The node registers these resources, and they run on the admin API's threads. Only {@code
 * CopyRaiser}, which completes earlier requests, has a thread of its own.
 */
@NullMarked
package io.sandrift.server.admin.volumes;

import org.jspecify.annotations.NullMarked;
