package io.sandrift.server.hosting;

import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.replication.LineageReplicas;

/** An open lineage, as seen by the code that decides whether to close it. Thread-safe. */
public interface ClosableLineage extends HostedLineage {

  /** Whether a nexus is open on the lineage, or it was requested recently. */
  boolean isInUse();

  LineageReplicas replicas();
}
