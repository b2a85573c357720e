package io.sandrift.server.monitoring.diagnosis;

import java.util.Locale;

/** What a volume's time goes to. */
public enum Cause {
  /** Its own limit. */
  LIMIT,
  /** The host keeps too few commands under way. */
  HOST,
  /** Another volume takes the disk, the network or the processor. */
  NEIGHBOUR,
  /** A rebuild or a move does. */
  REBUILD,
  /** A server's disk. */
  DISK,
  /** The network between two servers. */
  NETWORK,
  /** A server is short of processor time. */
  PROCESSOR,
  /** The work that its commands take: it is as fast as it gets. */
  NONE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
