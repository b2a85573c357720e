package io.sandrift.server.hosting.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.AtLimit;
import io.sandrift.load.Longest;
import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.Znodes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** As many logins as a server admits, all to one clone, in a real ZooKeeper. */
@Tag("S8")
@Tag("long")
@AtLimit("sessions per server")
class ManyLoginsTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final int SESSIONS = 16_384;

  private final LineageSpec lineage =
      LineageSpec.of(
          new Volume(
              VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1 << 20), Instant.EPOCH, 0));
  private final NexusScope clone = NexusScope.of(lineage.id(), VolumeId.random());

  /** Their names take more than the 1 MiB that ZooKeeper's client accepts by default. */
  @Test
  void allLoginsAreListedAndALossIsNotedForThem() {
    try (CuratorFramework zookeeper =
        Ensemble.at(ENSEMBLE.connectString()).client(Duration.ofSeconds(30))) {
      zookeeper.start();
      NexusEpochZnodes epochs = new NexusEpochZnodes(zookeeper, Longest.name(0), id -> List.of());
      long first = epochs.take(lineage, nexus(0)).join();
      for (int from = 1; from < SESSIONS; from += 256) {
        IntStream.range(from, Math.min(SESSIONS, from + 256))
            .mapToObj(number -> epochs.take(lineage, nexus(number)))
            .toList()
            .forEach(CompletableFuture::join);
      }

      LoginZnodes logins = (LoginZnodes) epochs.logins(lineage).join();
      epochs.notices(lineage).addAll().join();

      assertThat(logins.epochs()).hasSize(SESSIONS);
      assertThat(logins.allows(nexus(0), first)).isTrue();
      assertThat(
              Znodes.find(zookeeper, NexusEpochZnodes.path(lineage.id())).orElseThrow().getData())
          .isNotEmpty();
    }
  }

  /** The logins of attachments have the longest znode names. */
  private String nexus(int number) {
    return clone.name(
        "%sattachment.%016x.rw.%s,i,0x00023d000001,t,0x0002"
            .formatted(VolumeName.TARGET_PREFIX, number, Longest.name(number)));
  }
}
