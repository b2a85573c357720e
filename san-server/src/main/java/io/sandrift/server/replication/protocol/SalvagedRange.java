package io.sandrift.server.replication.protocol;

/**
 * What a copy can read of a range in one view. Written to a copy, it replaces only what is lost
 * there.
 */
public interface SalvagedRange extends Content {

  boolean isWhole();

  /** All that either has. */
  SalvagedRange with(SalvagedRange other);
}
