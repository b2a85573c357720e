package io.sandrift.server.admin.snapshots;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.admin.http.FakePeers;
import io.sandrift.server.admin.http.FakeServer;
import io.sandrift.server.admin.http.FakeVolumes;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.lineage.LineageException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotSpaceCheckTest {

  @Test
  void fivePercentAreEnough() {
    assertThatCode(() -> askWithFree(50)).doesNotThrowAnyException();
  }

  @Test
  void lessIsRefusedWithTheServersName() {
    assertThatThrownBy(() -> askWithFree(49))
        .isInstanceOf(LineageException.class)
        .hasMessageContaining("alpha has 49B of 1000B");
  }

  private static void askWithFree(long bytes) {
    FakeVolumes volumes = new FakeVolumes();
    FakeServer server = new FakeServer();
    server.space = new ServerStatus.StoreSpace(1000, 1000 - bytes);
    Volume volume = volumes.create(VolumeSpec.of(new VolumeName("db"), 1 << 20)).volume();
    try (PeerQueries peers = new PeerQueries(new FakePeers())) {
      new SnapshotSpaceCheck(volumes, new UsageQuery(server, volumes, List::of, peers))
          .require(volume);
    }
  }
}
