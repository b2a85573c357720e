/**
 * The catalog of volumes in ZooKeeper: each volume's name and requested properties.
 *
 * <p>Called by the admin API to create, resize and delete, and by the servers' hosting, which
 * watches the catalog to know which volumes to serve. Reads and changes block on ZooKeeper, so they
 * must never run on an event loop; watchers are called on Curator's cache thread. Of servers, this
 * package knows only the names of those that had a deleted volume's data.
 */
@NullMarked
package io.sandrift.volume.catalog;

import org.jspecify.annotations.NullMarked;
