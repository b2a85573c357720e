package io.sandrift.server.replication.repartition;

/** A partition's recent traffic per second. */
public record PartitionRate(double operationsPerSecond, double bytesPerSecond) {

  static final PartitionRate NONE = new PartitionRate(0, 0);
}
