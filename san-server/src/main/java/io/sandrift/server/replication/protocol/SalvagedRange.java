package io.sandrift.server.replication.protocol;

/**
 * The sectors that one replica can read of a range in one view. Writing them to a replica replaces
 * only the sectors lost there.
 */
public interface SalvagedRange extends Content {

  boolean isWhole();

  /** Combines the readable sectors of both. */
  SalvagedRange with(SalvagedRange other);
}
