/**
 * The prerequisites for starting a server: its data directory and identity, its ZooKeeper, and its
 * secrets and certificates.
 *
 * <p>Called by the node and by commands, on the starting thread.
 */
@NullMarked
package io.sandrift.server.node.setup;

import org.jspecify.annotations.NullMarked;
