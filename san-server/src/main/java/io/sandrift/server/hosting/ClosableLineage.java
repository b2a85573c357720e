package io.sandrift.server.hosting;

import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.replication.LineageReplicas;

/**
 * An open lineage (a volume with its snapshots and clones), as seen by the code that closes idle
 * volumes. Thread-safe.
 */
public interface ClosableLineage extends HostedLineage {

  /** Whether a nexus is open on the lineage, or it was requested recently. */
  boolean isInUse();

  LineageReplicas replicas();
}
