package io.sandrift.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.load.task.Worker;
import io.sandrift.server.settings.SettingsReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The audit log is forwarded to a real rsyslog. */
@Tag("long")
@Tag("security")
@Timeout(600)
class AuditSyslogIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path directory;

  /** The number of changes that each server has answered. */
  private final Map<String, Integer> changes = new ConcurrentHashMap<>();

  @Test
  void noEntryIsMissingAfterOutagesOfTheReceiverAndAKill() throws Exception {
    try (Rsyslog rsyslog = new Rsyslog(directory.resolve("rsyslog"));
        RunningCluster cluster = RunningCluster.start(3, directory);
        Worker administrator = new Worker("administrator")) {
      RunningCluster.Server victim = cluster.server(3);
      run(
          cluster.server(1),
          "notify add plain --label plain --syslog tcp://127.0.0.1:" + rsyslog.tcpPort);
      run(
          cluster.server(1),
          "notify add secure --label secure --syslog 127.0.0.1:%d --ca-file %s"
              .formatted(rsyslog.tlsPort, rsyslog.certificate()));
      Future<?> load = administrator.every(Duration.ofMillis(50), () -> change(cluster.server(1)));

      for (int outage = 0; outage < 3; outage++) {
        change(victim);
        awaitAll(rsyslog);
        cluster.awaitOutput("audit status", victim.id() + " +channel secure +ok", TIMEOUT);
        rsyslog.stop();
        change(cluster.server(2));
        change(victim);
        cluster.awaitOutput(
            "audit status", victim.id() + " +channel secure +failing .*syslog receiver", TIMEOUT);
        if (outage == 1) {
          victim.kill();
          victim.restart();
        }
        rsyslog.start();
      }
      load.cancel(false);
      administrator.submit(() -> {}).get();

      awaitAll(rsyslog);
      assertThat(rsyslog.entries())
          .as("the stored position keeps a restarted server from repeating its log")
          .filteredOn(
              entry ->
                  isChange(entry, "secure", victim.id()) && entry.path("sequence").asInt() == 1)
          .hasSize(1);
    }
  }

  private void change(RunningCluster.Server server) {
    run(server, "notify silence --for 1s --alert StoreFull --reason größer");
  }

  private void run(RunningCluster.Server server, String command) {
    Sandrift.runHere(server.admin(), 0, command);
    changes.merge(server.id(), 1, Integer::sum);
  }

  /** Waits until both channels have delivered every change that was answered so far. */
  private void awaitAll(Rsyslog rsyslog) {
    Map<String, Integer> answered = Map.copyOf(changes);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              List<JsonNode> entries = rsyslog.entries();
              for (String label : List.of("plain", "secure")) {
                answered.forEach(
                    (server, count) ->
                        assertThat(
                                entries.stream()
                                    .filter(entry -> isChange(entry, label, server))
                                    .map(entry -> entry.path("sequence").asInt()))
                            .as("the changes of %s in channel %s", server, label)
                            .containsAll(IntStream.rangeClosed(1, count).boxed().toList()));
              }
            });
  }

  private static boolean isChange(JsonNode entry, String label, String server) {
    return entry.path("label").asText().equals(label)
        && entry.path("sender").asText().equals(server)
        && entry.path("series").asText().equals("changes");
  }

  @Test
  void aTestOfAChannelNamesWhatIsWrong() throws Exception {
    try (Rsyslog rsyslog = new Rsyslog(directory.resolve("rsyslog"));
        RestartableNode node =
            RestartableNode.startAlone(directory.resolve("one"), new SettingsReader())) {
      String trusted = " --ca-file " + rsyslog.certificate();
      node.run("notify add good --syslog tls://127.0.0.1:" + rsyslog.tlsPort + trusted);
      node.run("notify add untrusted --syslog tls://127.0.0.1:" + rsyslog.tlsPort);
      node.run("notify add misnamed --syslog tls://localhost:" + rsyslog.tlsPort + trusted);
      node.run("notify add plain --syslog tcp://127.0.0.1:" + rsyslog.tlsPort);

      assertThat(node.run("notify test good")).contains("sent by one");
      assertThat(node.run(1, "notify test untrusted")).contains("isn't trusted", "--ca-file");
      assertThat(node.run(1, "notify test misnamed")).contains("isn't trusted", "localhost");
      assertThat(node.run(1, "notify test plain")).contains("expects TLS");
      await()
          .atMost(TIMEOUT)
          .until(() -> rsyslog.entries().stream().anyMatch(entry -> entry.has("test")));
    }
  }
}
