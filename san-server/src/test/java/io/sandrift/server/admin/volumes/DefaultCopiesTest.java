package io.sandrift.server.admin.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.FakeServer;
import io.sandrift.server.admin.http.FakeVolumes;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The copies that a volume gets at its creation, and later. */
@Tag("S11")
class DefaultCopiesTest {
  private static final VolumeName DB = new VolumeName("db");
  private static final VolumeSpec OF_EARLIER_RELEASE = VolumeSpec.of(DB, 1 << 20);

  private final FakeVolumes catalog = new FakeVolumes();
  private int running = 1;
  private int down;
  private int memberLookups;

  private final ReplicaAdmission admission =
      new ReplicaAdmission(new Cluster(), this::members, any -> false, List::of, "auto");
  private final CopyRaiser raiser =
      new CopyRaiser(catalog, catalog::list, admission, volume -> volume.live().replicas());

  @AfterEach
  void close() {
    raiser.close();
  }

  @Test
  void aServerThatIsDownCounts() {
    down = 1;

    create(request());

    assertThat(copies()).isEqualTo("2/1");
  }

  @Test
  void aSingleServersVolumeGetsASecondCopyWhenAServerJoins() {
    create(request());
    assertThat(copiesWith(1)).isEqualTo("1/1");

    assertThat(copiesWith(3)).isEqualTo("2/1");
  }

  @Test
  void aChosenSingleCopyStaysWithoutAnAlert() {
    create(request().put("replicas", 1));
    raiser.runOnce();

    assertThat(copiesWith(2)).isEqualTo("1/1");
    assertThat(raiser.finding()).isEmpty();
  }

  @Test
  void threeCopiesNeedTwoInSync() {
    running = 3;

    create(request().put("replicas", 3));

    assertThat(copies()).isEqualTo("3/2");
  }

  @Test
  void aChosenMinInSyncStays() {
    running = 3;

    create(request().put("replicas", 3).put("minInSync", 1));

    assertThat(copiesWith(3)).isEqualTo("3/1");
  }

  @Test
  void aMinInSyncAboveTheCopiesIsRefused() {
    assertThatThrownBy(() -> create(request().put("minInSync", 2)))
        .hasMessageContaining("min-in-sync 2 is more than replicas 1");
  }

  @Test
  void aVolumeThatIsRestoredOnASingleServerGetsItsCopiesBack() {
    running = 3;
    VolumeSpec saved = admit(request().put("replicas", 3));
    running = 1;
    catalog.create(
        admission.admitRestored(VolumeProperties.read(DB, VolumeProperties.write(saved))));
    assertThat(copiesWith(1)).isEqualTo("1/1");

    assertThat(copiesWith(3)).isEqualTo("3/1");
    assertThat(copiesWith(3)).isEqualTo("3/2");
  }

  @Test
  void aSingleServersBackupGetsTwoCopiesInACluster() {
    VolumeSpec saved = admit(request());
    running = 2;

    assertThat(admission.admitRestored(saved).live().replicas()).isEqualTo(2);
    assertThat(admission.admitRestored(OF_EARLIER_RELEASE).live().replicas()).isEqualTo(2);
  }

  @Test
  void anUpgradedSingleServersVolumeGetsASecondCopyWhenAServerJoins() {
    catalog.create(OF_EARLIER_RELEASE);
    raiser.runOnce();

    assertThat(copiesWith(2)).isEqualTo("2/1");
  }

  @Test
  void anUpgradedClustersSingleCopyIsReportedUntilItIsConfirmed() {
    catalog.create(OF_EARLIER_RELEASE);
    down = 1;
    raiser.runOnce();
    down = 0;
    assertThat(copiesWith(2)).isEqualTo("1/1");
    assertThat(raiser.finding().orElseThrow().summary()).contains("volume replicas db 2");

    catalog.change(DB, request().put("replicas", 1));

    assertThat(raiser.finding()).isEmpty();
  }

  @Test
  void aRoundAsksZooKeeperForTheServersOnce() {
    catalog.create(OF_EARLIER_RELEASE);
    catalog.create(VolumeSpec.of(new VolumeName("logs"), 1 << 20));
    down = 1;

    raiser.runOnce();

    assertThat(memberLookups).isEqualTo(1);
  }

  private Set<ServerId> members() {
    memberLookups++;
    return Set.copyOf(servers(running + down));
  }

  private void create(ObjectNode request) {
    catalog.create(admit(request));
  }

  private VolumeSpec admit(ObjectNode request) {
    return admission.admit(VolumeProperties.read(DB, request), request);
  }

  private String copiesWith(int servers) {
    running = servers;
    raiser.runOnce();
    return copies();
  }

  private String copies() {
    Volume volume = catalog.find(DB).orElseThrow();
    return volume.live().replicas() + "/" + volume.live().minInSync();
  }

  private static ObjectNode request() {
    return JsonNodeFactory.instance.objectNode().put("sizeBytes", 1 << 20);
  }

  private static List<ServerId> servers(int count) {
    return IntStream.range(0, count).mapToObj(i -> new ServerId("server-" + i)).toList();
  }

  private final class Cluster implements ServerStatus {
    private final FakeServer self = new FakeServer();

    @Override
    public List<ServerId> running() {
      return servers(running);
    }

    @Override
    public Member self() {
      return self.self();
    }

    @Override
    public List<Member> members() {
      return self.members();
    }

    @Override
    public int sessions() {
      return 0;
    }

    @Override
    public StoreSpace store() {
      return self.store();
    }
  }
}
