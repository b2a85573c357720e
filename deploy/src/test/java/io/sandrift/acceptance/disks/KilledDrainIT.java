package io.sandrift.acceptance.disks;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.CacheModes;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.acceptance.TestVolume;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A server dies at each step of a disk's drain, under verified load, and the command is repeated.
 */
@Tag("S12")
@Tag("long")
class KilledDrainIT {
  private static final List<String> STEPS =
      List.of(
          "home-prepared",
          "home-copied",
          "home-suspended",
          "home-flushed",
          "home-ledgers-copied",
          "home-recorded",
          "home-rejoined",
          "home-freed");

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int BYTES = 8 << 20;

  @TempDir private Path directory;
  private RunningCluster cluster;

  @ParameterizedTest
  @ValueSource(strings = {CacheModes.WRITE_THROUGH, CacheModes.WRITE_BACK})
  @Timeout(1800)
  void repeatingTheCommandFinishesTheDrain(String cacheMode) throws Exception {
    Path fault = directory.resolve("fault");
    Path root = directory.resolve("disks");
    try (RunningCluster started =
        RunningCluster.startWith(
            List.of("-Dsandrift.fault.file=" + fault),
            2,
            directory,
            "--volume-cache-mode",
            cacheMode,
            "--store-disks",
            root.toString(),
            "--zookeeper-session-timeout",
            "4s")) {
      cluster = started;
      for (String disk : List.of("d1", "d2")) {
        run(
            "disk add --server server-2 --directory "
                + Files.createDirectories(root.resolve(disk)));
      }
      run("disk drain server-2:data-dir");
      run("disk drain server-2:d2");
      for (int replicas = 1; replicas <= 2; replicas++) {
        run("volume create v" + replicas + " --size 8MiB --partitions 4 --replicas " + replicas);
        volume("v" + replicas).write(7, 0, 8 * MIB);
        run("snapshot create v" + replicas + ":before");
      }
      try (VerifiedLoad single = load("v1");
          VerifiedLoad replicated = load("v2")) {
        for (int i = 0; i < STEPS.size(); i++) {
          single.awaitSteps(1);
          replicated.awaitSteps(1);
          drainAndDie(fault, STEPS.get(i), "d" + (1 + i % 2), "d" + (2 - i % 2));
        }
        for (String step : List.of("disk-erased", "disk-given-up")) {
          removeAndDie(fault, step, root.resolve("d3"));
        }
        single.verify();
        replicated.verify();
      }
      for (String volume : List.of("v1", "v2")) {
        run("volume create " + volume + "-clone --open --from " + volume + ":before");
        volume(volume + "-clone").assertHolds(7, 0, 8 * MIB);
      }
      run("store scrub");
      assertThat(
              Json.MAPPER
                  .readTree(run("store scrub --status -o json"))
                  .findValuesAsText("differingBytes"))
          .containsExactly("0", "0");
    }
  }

  private void dieAt(Path fault, String step, String order) throws Exception {
    Files.writeString(fault, "server-2 " + step);
    // The server may die before it answers, so the status says nothing.
    cluster.send(cluster.server(1), "POST", "/v1/disks/server-2/" + order, Map.of()).get();
    await(step).atMost(TIMEOUT).until(() -> !cluster.server(2).isAlive());
    assertThat(fault).doesNotExist();
    cluster.server(2).restart();
  }

  /** The server finishes a removal by itself. */
  private void removeAndDie(Path fault, String step, Path mount) throws Exception {
    String add = "disk add --server server-2 --directory " + Files.createDirectories(mount);
    cluster.awaitOutput(add, "d3 .* ok", TIMEOUT);
    dieAt(fault, step, "d3/remove");

    cluster.awaitOutput("disk list", "(?s)^(?!.* d3 ).*server-2 +d1 .* ok", TIMEOUT);
    assertThat(mount).isEmptyDirectory();
    System.out.println("The removal has finished after a death at " + step);
  }

  private void drainAndDie(Path fault, String step, String from, String to) throws Exception {
    run("disk undrain server-2:" + to);
    dieAt(fault, step, from + "/drain");

    cluster.awaitOutput("disk drain server-2:" + from, from + " .* drained", TIMEOUT);

    cluster.awaitWhole("v2");
    TestDisks.awaitEmpty(cluster.liveAdmin(), "server-2", from);
    System.out.println("The drain has finished after a death at " + step);
  }

  private VerifiedLoad load(String volume) throws IOException {
    Initiator initiator =
        new Initiator(
            InitiatorOptions.DEFAULT.withTimeouts(
                Duration.ofSeconds(5), Duration.ofSeconds(20), TIMEOUT, TIMEOUT));
    return VerifiedLoad.mixed(
        initiator, initiator.open(DeviceUrl.parse(cluster.server(1).url(volume))), BYTES);
  }

  private TestVolume volume(String name) {
    return new TestVolume(cluster.server(1).url(name));
  }

  private String run(String command) {
    return Sandrift.runHere(cluster.server(1).admin(), 0, command);
  }
}
