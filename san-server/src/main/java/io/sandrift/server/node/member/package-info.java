/**
 * The process {@code sandrift zookeeper}: a machine's member of the ensemble that Sandrift runs. It
 * also admits new machines, chooses the voters, and renews the machine's certificate.
 *
 * <p>Called by commands. The process has ZooKeeper's threads, {@code member}, {@code certificate},
 * {@code absent-*} and {@code join-*}. Uses {@code node.setup} and {@code load.ensemble}.
 */
@NullMarked
package io.sandrift.server.node.member;

import org.jspecify.annotations.NullMarked;
