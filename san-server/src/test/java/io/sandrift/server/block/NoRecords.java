package io.sandrift.server.block;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import java.util.concurrent.CompletableFuture;

/**
 * Stands in for ZooKeeper in tests of gates: a lineage without snapshots, and unreadable logins.
 */
public final class NoRecords {
  private NoRecords() {}

  public static LineageGates.Records of(VolumeId lineage) {
    return new LineageGates.Records(
        NoRecords::logins, () -> CompletableFuture.completedFuture(Lineage.plain(lineage)));
  }

  /** A read that never ends. */
  static CompletableFuture<ValidLogins> logins() {
    return new CompletableFuture<>();
  }
}
