package io.sandrift.deploy.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenIscsiTest {

  private static final String KEY = Disks.keyOf("k8s-db");

  private static final Login LOGIN =
      new Login("node", "target", "naa.6025344", List.of(), true, false, "");

  private final TwoPaths host = new TwoPaths();
  private final OpenIscsi disks = new OpenIscsi(host);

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
  void aPathThatLeadsToAnotherDiskIsEndedAlone() {
    host.files.put("/sys/class/block/sd2/device/wwid", "naa.1234");

    assertThatThrownBy(() -> disks.connect(KEY, LOGIN, "")).hasMessageContaining("naa.1234");

    assertThat(disks.find(KEY).orElseThrow().portals()).hasSize(1);
  }

  private void assertIsCutOff() {
    assertThat(disks.find(KEY)).isEmpty();
    assertThat(host.isQueueing).as("the map queues").isFalse();
    assertThat(host.isRemovalDeferred).as("the map goes with its last user").isTrue();
  }

  /** A node with an open map of two paths, whose multipathd behaves like version 0.9.4. */
  private static final class TwoPaths implements Host {
    private final Map<String, String> files = new TreeMap<>();
    boolean isQueueing = true;
    boolean isRemovalDeferred;
    int commandsUntilDeath = -1;

    TwoPaths() {
      files.put("/sys/class/block/dm-0/dm/uuid", "mpath-36025344");
      files.put("/sys/class/block/dm-0/dm/name", "mpatha");
      for (String number : List.of("1", "2")) {
        String session = "/sys/class/iscsi_session/session" + number;
        files.put(session + "/ifacename", KEY);
        files.put(session + "/state", "LOGGED_IN");
        files.put(session + "/device/target0:0:0/0:0:0:0/block/sd" + number, "");
        files.put("/sys/class/block/sd" + number + "/device/wwid", "naa.6025344");
        files.put("/sys/class/block/sd" + number + "/holders/dm-0", "");
      }
    }

    @Override
    public Result runBeside(String daemon, Duration limit, List<String> command) {
      String line = String.join(" ", command);
      if (line.startsWith("multipathd del path ")) {
        removePath(command.get(3));
      } else if (line.equals("multipathd disablequeueing map mpatha")) {
        isQueueing = false;
      } else if (line.equals("dmsetup remove --deferred mpatha")) {
        isRemovalDeferred = true;
      } else if (line.endsWith("--logout")) {
        removePath("sd" + command.get(4));
        files.keySet().removeIf(path -> path.contains("/session" + command.get(4) + "/"));
      } else if (!line.equals("multipathd show daemon")) {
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
      throw new IllegalArgumentException(command.toString());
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
