/**
 * The answers about the cluster's health, servers, zones, ZooKeeper ensemble and catalog recovery.
 * They import no other subject.
 */
@NullMarked
package io.sandrift.volume.api.cluster;

import org.jspecify.annotations.NullMarked;
