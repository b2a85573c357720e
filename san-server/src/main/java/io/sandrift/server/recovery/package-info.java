/**
 * Keeps a copy of the catalog on this server's disk, and checks the disk and ZooKeeper against each
 * other. A disk that is behind leaves its sets. A ZooKeeper that is behind stops all servers, until
 * {@code rebuild} has rebuilt it from their copies.
 *
 * <p>Wired by the node. The copy is written on {@code catalog-copy}, the counter on {@code
 * catalog-counter}. Imports replication, the store and volume-manager.
 */
@NullMarked
package io.sandrift.server.recovery;

import org.jspecify.annotations.NullMarked;
