/**
 * The admin API's resources for the cluster: servers, drains, removals, repartition plans, scrubs
 * and users.
 *
 * <p>Listed by the node; runs on the admin API's threads.
 */
@NullMarked
package io.sandrift.server.admin.cluster;

import org.jspecify.annotations.NullMarked;
