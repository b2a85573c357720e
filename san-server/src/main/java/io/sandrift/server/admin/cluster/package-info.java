/**
 * The admin API's resources for the cluster: its health, servers, disks, zones, drains, removals,
 * repartition plans, scrubs and users.
 *
 * <p>The node registers these resources, and they run on the admin API's threads.
 */
@NullMarked
package io.sandrift.server.admin.cluster;

import org.jspecify.annotations.NullMarked;
