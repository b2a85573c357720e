package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.protocol.ReplicaEnvironment;
import io.sandrift.server.replication.protocol.Replicas;
import io.sandrift.volume.partition.PartitionStateWriter;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The parts that all replicated volumes of a server share.
 *
 * @param suspect told of each server that has fallen out of an in-sync set
 * @param changed told when a map or the role of a replica has changed
 * @param isHeldBack whether a resync must take no space; see {@link ReplicaControl#holdBack}
 */
record ReplicationContext(
    ServerId self,
    ReplicaLoop loop,
    ReplicaEnvironment environment,
    Replicas replicas,
    PartitionStateWriter entries,
    RestoreChecks checks,
    PeerRpc calls,
    Consumer<ServerId> suspect,
    Runnable changed,
    Predicate<PartitionId> isHeldBack) {}
