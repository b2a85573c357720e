package io.sandrift.server.monitoring.diagnosis;

import java.util.Locale;

/** The possible causes of a volume's latency, among which a diagnosis divides the volume's time. */
public enum Cause {
  /** The volume's own limit, or a temporary one. */
  LIMIT,
  /** The host keeps too few commands in flight. */
  HOST,
  /** Another volume takes the disk, the network or the processor. */
  NEIGHBOUR,
  /** A rebuild or a move takes the disk, the network or the processor. */
  REBUILD,
  /** A server's disk. */
  DISK,
  /** The network between two servers, or between a server and its hosts. */
  NETWORK,
  /** A server is short of processor time. */
  PROCESSOR,
  /** The commands' own work: the volume is as fast as it can be. */
  NONE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
