/**
 * The process {@code sandrift zookeeper}, which runs a machine's member of the ZooKeeper ensemble
 * that Sandrift manages. It also admits new machines to the cluster, chooses which members vote,
 * and renews the machine's TLS certificate.
 *
 * <p>Called by commands. The process has ZooKeeper's threads, {@code member}, {@code certificate},
 * {@code absent-*} and {@code join-*}. Uses {@code node.setup} and {@code load.ensemble}.
 *
 * <p>See docs/decisions/0015-sandrift-runs-its-zookeeper.md.
 */
@NullMarked
package io.sandrift.server.node.member;

import org.jspecify.annotations.NullMarked;
