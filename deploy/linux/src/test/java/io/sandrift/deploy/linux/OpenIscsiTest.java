package io.sandrift.deploy.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenIscsiTest {

  private static final String KEY = HostDisks.keyOf("k8s-db");

  private static final String TARGET = "iqn.2026-11.io.sandrift:k8s-db";
  private static final String OTHER = "iqn.2026-11.io.sandrift:other";
  private static final String NAS = "iqn.2004-10.com.example:nas";

  private static final Login LOGIN =
      new Login("node", TARGET, "naa.6025344", List.of(), true, false, "");

  private final TwoPaths host = new TwoPaths();
  private final OpenIscsi disks = new OpenIscsi(host);
  private Path iface;

  /** The iface is as version 0.4 has left it. */
  @BeforeEach
  void makeDatabase(@TempDir Path root) throws IOException {
    host.root = root;
    iface = Files.createDirectories(root.resolve("etc/iscsi/ifaces")).resolve(KEY);
    Files.writeString(
        iface, "iface.iscsi_ifacename = " + KEY + "\niface.transport_name = tcp\niface.mtu = 0\n");
    host.addRecord(TARGET);
  }

  @Test
  void aDisconnectLeavesNoRecordAndNoIface() {
    disks.disconnect(KEY);

    assertThat(host.record(TARGET)).doesNotExist();
    assertThat(iface).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {NAS, OTHER, TARGET + ":monday", TARGET})
  void disconnectsSpareWhatADiscoveryHasBoundToTheIface(String other) throws IOException {
    host.addOtherDisk("3", other);

    disks.disconnect(KEY);
    disks.disconnect(KEY);

    assertThat(host.list("/sys/class/iscsi_session")).containsExactly("session3");
    assertThat(host.record(other)).exists();
    assertThat(iface).content().doesNotContain("transport_name");
  }

  @ParameterizedTest
  @ValueSource(strings = {OTHER, TARGET + ":monday", TARGET})
  void aRepeatedConnectNeitherEndsNorUsesAnotherVolume(String other) throws IOException {
    host.addOtherDisk("0", other);
    host.files.put("/sys/class/iscsi_session/session1/recovery_tmo", "15");
    host.files.put("/sys/class/iscsi_session/session2/recovery_tmo", "15");

    HostDisks.Disk disk = disks.connect(KEY, LOGIN, "");

    assertThat(disk.portals()).hasSize(2);
    assertThat(host.list("/sys/class/iscsi_session")).hasSize(3);
  }

  @Test
  void aRenamedVolumeIsKnownByItsOldestSession() throws IOException {
    host.addSession("1", TARGET + "-before");
    host.addSession("2", TARGET + "-before");
    host.addOtherDisk("10", OTHER);

    disks.cutOff(disks.all().get(0));

    assertThat(host.list("/sys/class/iscsi_session")).containsExactly("session10");
    assertThat(disks.all()).isEmpty();
  }

  @Test
  void aClaimedIfaceWithoutItsVolumeHasNoDisk() throws IOException {
    host.files.clear();
    host.addOtherDisk("3", OTHER);

    disks.claim(KEY, LOGIN);

    assertThat(disks.find(KEY)).isEmpty();
  }

  @Test
  void aHeldDiskThatMayBeAnotherVolumeStays() throws IOException {
    host.files.clear();
    host.addOtherDisk("3", OTHER);
    host.files.put("/sys/class/block/sd3/holders/dm-7", "");

    assertThatThrownBy(() -> disks.disconnect(KEY)).hasMessageContaining("is held");

    assertThat(host.list("/sys/class/iscsi_session")).containsExactly("session3");
  }

  @Test
  void aCutOffSparesOtherStorageOnTheIface() {
    host.addSession("3", NAS);

    disks.cutOff(disks.find(KEY).orElseThrow());

    assertThat(host.list("/sys/class/iscsi_session")).containsExactly("session3");
  }

  @Test
  void repairHidesOnlyOurIfacesFromDiscoveries() throws IOException {
    Path other = Files.copy(iface, iface.resolveSibling("sandrift-network"));

    disks.repairOldRecords();

    assertThat(iface).hasContent("iface.iscsi_ifacename = " + KEY + "\niface.mtu = 0");
    assertThat(other).content().contains("transport_name = tcp");
  }

  @Test
  void aRepeatedConnectRestoresTheRecordWithoutShowingTheSecret() {
    host.files.put("/sys/class/iscsi_session/session1/recovery_tmo", "15");
    host.files.put("/sys/class/iscsi_session/session2/recovery_tmo", "15");

    disks.connect(
        KEY, new Login("node", TARGET, "naa.6025344", List.of(), true, false, "ann"), "hush");

    assertThat(host.record(TARGET))
        .content()
        .contains("auth.password = hush\n", "replacement_timeout = 15\n");
    assertThat(host.commands).noneMatch(line -> line.contains("hush"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aVolumeIsDetachedAfterOpenIscsiHasMovedItsRecords(boolean hasRebooted) throws IOException {
    host.moveRecords();
    if (hasRebooted) {
      host.files.clear();
    }

    disks.disconnect(KEY);

    assertThat(disks.find(KEY)).isEmpty();
    assertThat(host.record(TARGET)).doesNotExist();
    assertThat(new IscsiRecords(host).hasIface(KEY)).isFalse();
  }

  @Test
  void aVolumeIsConnectedAgainAfterOpenIscsiHasMovedItsRecords() throws IOException {
    host.moveRecords();
    host.files.put("/sys/class/iscsi_session/session1/recovery_tmo", "15");
    host.files.put("/sys/class/iscsi_session/session2/recovery_tmo", "15");

    assertThat(disks.connect(KEY, LOGIN, "").portals()).hasSize(2);
  }

  @Test
  void aVolumeGrowsAfterOpenIscsiHasMovedItsRecords() throws IOException {
    host.moveRecords();

    disks.rescan(disks.find(KEY).orElseThrow());

    assertThat(host.commands).contains("multipathd resize map mpatha");
  }

  @Test
  void aCutOffLeavesNoMapThatQueues() {
    disks.cutOff(disks.find(KEY).orElseThrow());

    assertIsCutOff();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void anInterruptedCutOffIsFinishedByTheNext(int commands) {
    host.commandsUntilDeath = commands;
    assertThatThrownBy(() -> disks.cutOff(disks.find(KEY).orElseThrow()))
        .isInstanceOf(HostFailure.class);

    disks.find(KEY).ifPresent(disks::cutOff);

    assertIsCutOff();
  }

  @Test
  void aRepeatedStagingThatIsRefusedKeepsTheMountedDisk() {
    assertThatThrownBy(() -> disks.connect(KEY, LOGIN, "")).hasMessageContaining("late write");

    assertThat(disks.find(KEY).orElseThrow().portals()).hasSize(2);
  }

  @Test
  void aNewPathThatLeadsToAnotherDiskIsEndedAlone() {
    Login login =
        new Login("node", TARGET, LOGIN.wwid(), List.of("192.0.2.9:3260"), true, false, "");

    assertThatThrownBy(() -> disks.connect(KEY, login, "")).hasMessageContaining("naa.1234");

    assertThat(host.list("/sys/class/iscsi_session")).containsExactly("session1", "session2");
  }

  private void assertIsCutOff() {
    assertThat(disks.find(KEY)).isEmpty();
    assertThat(host.isQueueing).as("the map queues").isFalse();
    assertThat(host.isRemovalDeferred).as("the map goes with its last user").isTrue();
  }

  /** A node with an open map of two paths, whose multipathd behaves like version 0.9.4. */
  private static final class TwoPaths implements Host {
    private final Map<String, String> files = new TreeMap<>();
    final List<String> commands = new ArrayList<>();
    Path root;
    String database = "etc/iscsi";
    boolean isQueueing = true;
    boolean isRemovalDeferred;
    int commandsUntilDeath = -1;

    TwoPaths() {
      files.put("/sys/class/block/dm-0/dm/uuid", "mpath-36025344");
      files.put("/sys/class/block/dm-0/dm/name", "mpatha");
      for (String number : List.of("1", "2")) {
        addSession(number, TARGET);
        files.put("/sys/class/block/sd" + number + "/device/wwid", "naa.6025344");
        files.put("/sys/class/block/sd" + number + "/holders/dm-0", "");
      }
    }

    void addSession(String number, String target) {
      String session = "/sys/class/iscsi_session/session" + number;
      files.put(session + "/ifacename", KEY);
      files.put(session + "/targetname", target);
      files.put(session + "/state", "LOGGED_IN");
      files.put(session + "/device/target0:0:0/0:0:0:0/block/sd" + number, "");
    }

    void addOtherDisk(String number, String target) throws IOException {
      addSession(number, target);
      addRecord(target);
      files.put("/sys/class/block/sd" + number + "/device/wwid", "naa.1234");
    }

    Path record(String target) {
      return root.resolve(database + "/nodes").resolve(target).resolve("192.0.2.1,3260");
    }

    /** As the upgrade to Debian 13 does. */
    void moveRecords() throws IOException {
      database = "var/lib/iscsi";
      Files.move(
          root.resolve("etc/iscsi/nodes"),
          Files.createDirectories(root.resolve(database)).resolve("nodes"));
    }

    void addRecord(String target) throws IOException {
      Files.createDirectories(record(target).getParent());
      Files.writeString(record(target), "iface.iscsi_ifacename = " + KEY + "\n");
    }

    private static void changeRecord(Path record, List<String> command) {
      try {
        if (command.contains("delete")) {
          Files.delete(record);
        } else {
          String settings = String.join(" ", command).replace(" -n ", "\n").replace(" -v ", " = ");
          Files.writeString(record, settings + "\n");
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public Path rootOf(String daemon) {
      return root;
    }

    @Override
    public Result runInNamespacesOf(String daemon, Duration limit, List<String> command) {
      String line = String.join(" ", command);
      commands.add(line);
      if (line.startsWith("iscsiadm")
          && Files.notExists(root.resolve(database + "/ifaces/" + KEY))) {
        return new Result(3, "", "Could not read iface info");
      } else if (line.endsWith("--login")) {
        addSession("9", TARGET);
        files.put("/sys/class/block/sd9/device/wwid", "naa.1234");
      } else if (line.startsWith("iscsiadm -m node -T ")) {
        changeRecord(record(command.get(4)), command);
      } else if (line.startsWith("multipathd del path ")) {
        removePath(command.get(3));
      } else if (line.equals("multipathd disablequeueing map mpatha")) {
        isQueueing = false;
      } else if (line.equals("dmsetup remove --deferred mpatha")) {
        isRemovalDeferred = true;
      } else if (line.endsWith("--logout")) {
        removePath("sd" + command.get(4));
        files.keySet().removeIf(path -> path.contains("/session" + command.get(4) + "/"));
      } else if (!line.matches("multipathd (show daemon|(del|resize) map mpatha)|.* --rescan")) {
        throw new IllegalArgumentException(line);
      }
      if (--commandsUntilDeath == 0) {
        throw HostFailure.temporary("the driver dies");
      }
      return new Result(0, "", "");
    }

    private void removePath(String device) {
      isQueueing |= files.remove("/sys/class/block/" + device + "/holders/dm-0") != null;
    }

    @Override
    public Result run(Duration limit, List<String> command) {
      assertThat(command).startsWith("blockdev");
      return new Result(0, "", "");
    }

    @Override
    public Optional<String> read(String path) {
      return Optional.ofNullable(files.get(path));
    }

    @Override
    public List<String> list(String directory) {
      String prefix = directory.replaceFirst("/?$", "/");
      return files.keySet().stream()
          .filter(path -> path.startsWith(prefix))
          .map(path -> path.substring(prefix.length()).replaceFirst("/.*", ""))
          .distinct()
          .toList();
    }
  }
}
