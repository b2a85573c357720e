/**
 * Login epochs in ZooKeeper. Each login takes a higher epoch, so that primaries can reject the
 * writes of earlier logins. Also revokes the logins of lost servers.
 *
 * <p>Called by hosting at each login and logout. Imports block, peer calls and Curator.
 */
@NullMarked
package io.sandrift.server.hosting.fencing;

import org.jspecify.annotations.NullMarked;
