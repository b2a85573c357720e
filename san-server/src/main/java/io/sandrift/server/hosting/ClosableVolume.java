package io.sandrift.server.hosting;

import io.sandrift.server.hosted.HostedVolume;
import io.sandrift.server.replication.ReplicatedVolume;

/** An open lineage, as it is seen by who decides whether to close it. Safe for all threads. */
public interface ClosableVolume extends HostedVolume {

  /** Whether a nexus is open at it, or it was asked for lately. */
  boolean isInUse();

  ReplicatedVolume replicas();
}
