/**
 * A volume's snapshots, clones and rollbacks, and the data that each of them shows.
 *
 * <p>A {@code Lineage} is a value, {@code LineageRules} says how it may change, and {@code
 * Lineages} keeps it in ZooKeeper. {@code Lineages} blocks, so it must never run on an event loop.
 */
@NullMarked
package io.sandrift.volume.lineage;

import org.jspecify.annotations.NullMarked;
