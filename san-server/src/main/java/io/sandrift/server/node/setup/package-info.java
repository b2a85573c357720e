/**
 * What a server needs before it can start: its data directory and identity, its ZooKeeper, and its
 * secrets and certificates.
 *
 * <p>Called by the node and by commands, on the starting thread. Imports the settings.
 */
@NullMarked
package io.sandrift.server.node.setup;

import org.jspecify.annotations.NullMarked;
