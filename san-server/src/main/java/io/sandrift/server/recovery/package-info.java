/**
 * Detects a data directory or a ZooKeeper that was restored from a backup. Each server keeps a copy
 * of the catalog on its disk, and compares it with ZooKeeper. If the disk is behind, its replicas
 * fall out of sync. If ZooKeeper is behind, all servers stop until the package {@code rebuild} has
 * rebuilt it from their copies.
 *
 * <p>Wired by the node. The copy is written on the thread {@code catalog-copy}, and the counter on
 * {@code catalog-counter}. Imports replication, the store and volume-manager.
 */
@NullMarked
package io.sandrift.server.recovery;

import org.jspecify.annotations.NullMarked;
