/**
 * Access to ZooKeeper: the ensemble's address, TLS, this process's identity, and the access lists
 * of the cluster's znodes. Every Curator client of every process is created here.
 *
 * <p>Called by the node, the control process and the benchmarks, on the thread that starts them.
 * This package doesn't interpret the stored data. {@link io.sandrift.load.ensemble.ZnodeTable}
 * keeps small tables for all features, and {@link io.sandrift.load.ensemble.ZnodeRequests} sends
 * their requests in the background. A read that must not be stale follows a {@link
 * io.sandrift.load.ensemble.QuorumSync}.
 */
@NullMarked
package io.sandrift.load.ensemble;

import org.jspecify.annotations.NullMarked;
