/**
 * The catalog of volumes in ZooKeeper: each volume's name and requested properties.
 *
 * <p>The admin API calls it to create, resize and delete volumes, and each server watches it to
 * learn which volumes to serve. Reads and changes block on ZooKeeper, so they must never run on an
 * event loop; watchers are called on Curator's cache thread. This package knows nothing about
 * servers, except the names of those that held a deleted volume's data.
 */
@NullMarked
package io.sandrift.volume.catalog;

import org.jspecify.annotations.NullMarked;
