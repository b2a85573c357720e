/**
 * The admin API's resources for mirrors and pairs, and the routes of the link between two sites.
 *
 * <p>Called on the API's threads, which may wait for ZooKeeper and for the other site. The work is
 * done by {@code mirroring}.
 */
@NullMarked
package io.sandrift.server.admin.mirrors;

import org.jspecify.annotations.NullMarked;
