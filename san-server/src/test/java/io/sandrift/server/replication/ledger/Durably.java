package io.sandrift.server.replication.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.replication.protocol.ReplicaRecord;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Blocking test helpers that use a partition's metadata as replication does. */
final class Durably {

  private Durably() {}

  static CompletableFuture<Boolean> saving(ReplicaMetadata partition, ReplicaRecord record) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    partition.save(record, () -> done.complete(true));
    return done.orTimeout(30, TimeUnit.SECONDS);
  }

  static CompletableFuture<Boolean> marking(ReplicaMetadata partition, int first, int count) {
    return marking(partition, first, count, (grain, length) -> false);
  }

  static CompletableFuture<Boolean> marking(
      ReplicaMetadata partition, int first, int count, ReplicaMetadata.Allocation allocation) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    if (partition.mark(first, count, allocation, ReplicaMetadata.Writer.UNLOGGED)) {
      done.complete(true);
    } else {
      partition.whenDurable(done::complete);
    }
    return done.orTimeout(30, TimeUnit.SECONDS);
  }

  static void save(ReplicaMetadata partition, ReplicaRecord record) {
    saving(partition, record).join();
  }

  static void mark(ReplicaMetadata partition, int grain) {
    assertThat(marking(partition, grain, 1).join()).isTrue();
  }
}
