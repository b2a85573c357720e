/**
 * Rebuilds the catalog in an empty or old ZooKeeper from the copies on the servers' disks. Waiting
 * servers hand in their copies through that ZooKeeper, so they need no connection to each other.
 *
 * <p>Called by the admin API and by the node, on their threads. Imports the catalog's checks and
 * volume-manager.
 */
@NullMarked
package io.sandrift.server.recovery.rebuild;

import org.jspecify.annotations.NullMarked;
