/**
 * The metadata of snapshots, clones and rollbacks. A volume together with its snapshots and linked
 * clones is called a lineage.
 *
 * <p>A {@code Lineage} is a value, {@code LineageRules} says how it may change, and {@code
 * Lineages} keeps it in ZooKeeper. {@code Lineages} blocks, so it must never run on an event loop.
 */
@NullMarked
package io.sandrift.volume.lineage;

import org.jspecify.annotations.NullMarked;
