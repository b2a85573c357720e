package io.sandrift.server.hosting;

import io.sandrift.server.block.HostedVolume;
import io.sandrift.server.replication.ReplicatedVolume;

/** An open lineage, as seen by the code that decides whether to close it. Thread-safe. */
public interface ClosableVolume extends HostedVolume {

  /** Whether a nexus is open at it, or it was asked for lately. */
  boolean isInUse();

  ReplicatedVolume replicas();
}
