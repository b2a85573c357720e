/**
 * The cluster's members and their addresses: a server's identity, and its registration in
 * ZooKeeper.
 *
 * <p>Called by the node when it starts and stops, and by any code that needs the list of members.
 * This package knows nothing of volumes.
 */
@NullMarked
package io.sandrift.load.membership;

import org.jspecify.annotations.NullMarked;
