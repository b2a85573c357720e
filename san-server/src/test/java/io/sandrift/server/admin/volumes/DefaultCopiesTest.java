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
import io.sandrift.server.admin.query.ServerStatus.StoreSpace;
import io.sandrift.server.admin.query.UsageQuery.Share;
import io.sandrift.server.hosting.ServedVolumes.Requests;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.store.index.Savings;
import io.sandrift.volume.catalog.RequestedCopies;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The copies that a volume gets at its creation, and later. */
@Tag("S11")
class DefaultCopiesTest {
  private static final long MIB = 1 << 20;
  private static final VolumeName DB = new VolumeName("db");
  private static final VolumeSpec OF_EARLIER_RELEASE = VolumeSpec.of(DB, 1 << 20);

  private final FakeVolumes catalog = new FakeVolumes();
  private int running = 1;
  private int down;
  private int memberLookups;
  private boolean hasOlderServer;

  /** The first server has 1000 MiB, and all data. No copy is ever completed. */
  private final Map<String, Integer> storedMib = new HashMap<>();

  private int otherServersMib = 1000;
  private String silence = "";
  private int usageRequests;

  private final ReplicaAdmission admission =
      new ReplicaAdmission(new Cluster(), this::members, any -> false, List::of, "auto");
  private final CopyRaiser raiser =
      new CopyRaiser(
          catalog,
          catalog::list,
          admission,
          new CopySpaceQuery(this::map, this::usage, this::space),
          volume -> volume.live().replicas());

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
    assertThat(raiser.findings()).isEmpty();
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
    assertThat(summaryOf(AlertType.SINGLE_COPY)).contains("volume replicas db 2");

    catalog.change(DB, request().put("replicas", 1));

    assertThat(raiser.findings()).isEmpty();
  }

  @Test
  void aRoundAsksZooKeeperForTheServersOnce() {
    catalog.create(OF_EARLIER_RELEASE);
    catalog.create(VolumeSpec.of(new VolumeName("logs"), 1 << 20));
    down = 1;

    raiser.runOnce();

    assertThat(memberLookups).isEqualTo(1);
  }

  @Test
  void aCopyThatWouldFillTheNewServerWaitsForSpaceAndTheStatusSaysSo() {
    create(request());
    storedMib.put("db", 88);
    otherServersMib = 100;

    assertThat(copiesWith(2)).isEqualTo("1/1");
    assertThat(summaryOf(AlertType.NO_SPACE_FOR_COPY)).contains("85 %", "volume replicas db 1");

    otherServersMib = 110;

    assertThat(raiser.findings()).isEmpty();
    assertThat(copiesWith(2)).isEqualTo("2/1");
  }

  @Test
  void aCopyThatIsStillBeingBuiltCountsAgainstTheSpace() {
    create(request());
    catalog.create(
        admission.admit(VolumeProperties.read(new VolumeName("logs"), request()), request()));
    storedMib.putAll(Map.of("db", 60, "logs", 50));
    otherServersMib = 100;

    assertThat(copiesWith(2)).isEqualTo("1/1");
    assertThat(copiesWith(2)).isEqualTo("1/1");

    assertThat(catalog.list()).extracting(each -> each.live().replicas()).containsExactly(1, 2);
  }

  @Test
  void aNearlyFullServersVolumeGetsACopyOnALargerOne() {
    create(request());
    storedMib.put("db", 950);
    otherServersMib = 2000;

    assertThat(copiesWith(2)).isEqualTo("2/1");
  }

  @Test
  void aVolumeGetsAsManyOfItsCopiesAsFit() {
    catalog.create(
        VolumeProperties.change(OF_EARLIER_RELEASE, new RequestedCopies(3, 0).asChanges(1, 1)));
    storedMib.put("db", 100);
    otherServersMib = 100;

    assertThat(copiesWith(3)).isEqualTo("2/1");
  }

  @Test
  void noCopyIsAddedWhileTheVolumesSizeIsUnknown() {
    create(request());
    silence = "server-0 doesn't answer";

    assertThat(copiesWith(2)).isEqualTo("1/1");
  }

  @Test
  void noServerIsAskedForItsSpaceWhileNoVolumeCanBeRaised() {
    create(request());

    raiser.runOnce();

    assertThat(raiser.findings()).isEmpty();
    assertThat(usageRequests).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void anUpgradedVolumesLowMinInSyncIsReportedUntilItIsChosen(int chosen) {
    createAsEarlierRelease(3);
    assertThat(copiesWith(3)).isEqualTo("3/1");
    assertThat(summaryOf(AlertType.MIN_IN_SYNC_LOW)).contains("volume set db --min-in-sync 2");

    catalog.change(DB, request().put("minInSync", chosen));

    assertThat(copiesWith(3)).isEqualTo("3/" + chosen);
    assertThat(raiser.findings()).isEmpty();
  }

  @Test
  void aScriptThatRepeatsThreeCopiesDoesNotRaiseAnUpgradedVolumesMinInSync() {
    createAsEarlierRelease(3);

    catalog.change(DB, request().put("replicas", 3));

    assertThat(copiesWith(3)).isEqualTo("3/1");
  }

  @ParameterizedTest
  @CsvSource({"1, true", "3, true", "2, false"})
  void anUpgradeAsksNothingBeforeItsEndNorAboutTwoCopies(int replicas, boolean isInProgress) {
    createAsEarlierRelease(replicas);
    running = 3;
    hasOlderServer = isInProgress;

    assertThat(raiser.findings()).isEmpty();
  }

  private void createAsEarlierRelease(int replicas) {
    catalog.create(VolumeProperties.read(DB, request().put("replicas", replicas)));
  }

  private String summaryOf(AlertType type) {
    List<Finding> findings = raiser.findings();
    assertThat(findings).extracting(Finding::type).containsExactly(type);
    return findings.get(0).summary();
  }

  private Optional<PackedMap> map(VolumeId lineage) {
    return Optional.of(
        PackedMap.of(
            new PartitionMap(
                lineage, 0, Collections.nCopies(4, PartitionState.first(servers(1))))));
  }

  private Map<VolumeId, Share> usage(Collection<VolumeId> lineages) {
    usageRequests++;
    return catalog.list().stream()
        .filter(volume -> lineages.contains(volume.lineage()))
        .collect(
            Collectors.toMap(
                Volume::lineage,
                volume ->
                    new Share(
                        MIB * storedMib.getOrDefault(volume.name().value(), 0),
                        0,
                        Savings.NONE,
                        0,
                        Requests.NONE,
                        true,
                        silence)));
  }

  private Map<ServerId, StoreSpace> space(Collection<ServerId> servers) {
    Map<ServerId, StoreSpace> space = new HashMap<>();
    servers.forEach(server -> space.put(server, new StoreSpace(MIB * otherServersMib, 0)));
    int used = storedMib.values().stream().mapToInt(Integer::intValue).sum();
    space.put(servers(1).get(0), new StoreSpace(MIB * 1000, MIB * used));
    return space;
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
      return hasOlderServer ? List.of(self.self()) : List.of();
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
