package io.sandrift.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.load.Ports;
import io.sandrift.load.Program;
import io.sandrift.load.task.Worker;
import io.sandrift.server.settings.SettingsReader;
import java.io.IOException;
import java.nio.file.Files;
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

/** The audit log is forwarded to a real rsyslog, also behind HAProxy, and to syslog-ng. */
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

  @Test
  void anOutageBehindAProxyLosesNothing() throws Exception {
    Program.HAPROXY.require();
    int port = Ports.next();
    try (Rsyslog rsyslog = new Rsyslog(directory.resolve("rsyslog"));
        ReceiverProcess unused = startProxy(port, rsyslog.tcpPort);
        RestartableNode node =
            RestartableNode.startAlone(directory.resolve("one"), new SettingsReader())) {
      node.run("notify add siem --syslog tcp://127.0.0.1:" + port);
      node.eventually("audit status", "channel siem +ok");
      rsyslog.stop();

      node.run("audit copy off");

      node.eventually("audit status", "channel siem +failing");
      rsyslog.start();
      node.eventually("audit status", "channel siem +ok +0 +0");
      awaitAction(directory.resolve("rsyslog/audit.jsonl"), "PUT /v1/audit/copy", 1);
    }
  }

  private ReceiverProcess startProxy(int port, int receiverPort) throws IOException {
    Files.writeString(
        directory.resolve("haproxy.cfg"),
        """
        listen logs
          mode tcp
          timeout connect 5s
          timeout client 10s
          timeout server 10s
          bind 127.0.0.1:%d
          server one 127.0.0.1:%d
        """
            .formatted(port, receiverPort));
    return new ReceiverProcess(directory, "haproxy -db -f haproxy.cfg", port);
  }

  private static void awaitAction(Path file, String action, int count) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(ReceiverProcess.entriesIn(file))
                    .filteredOn(entry -> entry.path("action").asText().equals(action))
                    .hasSizeGreaterThanOrEqualTo(count));
  }

  @Test
  void syslogNgGetsOneMessageForEachEntry() throws Exception {
    int counted = Ports.next();
    int lines = Ports.next();
    int mistaken = Ports.next();
    try (ReceiverProcess unused = startSyslogNg(counted, lines, mistaken);
        RestartableNode node =
            RestartableNode.startAlone(directory.resolve("one"), new SettingsReader())) {
      node.run("audit copy off");
      node.run("audit copy on");

      node.run(
          "notify add counted --syslog 127.0.0.1:%d --ca-file %s"
              .formatted(counted, directory.resolve("cert.pem")));
      node.run("notify add lines --format lines --syslog tcp://127.0.0.1:" + lines);
      node.run("notify add mistaken --syslog tcp://127.0.0.1:" + mistaken);

      for (String channel : List.of("counted", "lines", "mistaken")) {
        node.eventually("audit status", "channel " + channel + " +ok +0 +0");
      }
      awaitAction(directory.resolve("counted"), "PUT /v1/audit/copy", 2);
      awaitAction(directory.resolve("lines"), "PUT /v1/audit/copy", 2);
      assertThat(Files.readAllLines(directory.resolve("mistaken")))
          .as("the messages of a source that doesn't expect their lengths")
          .hasSizeGreaterThanOrEqualTo(5)
          .allSatisfy(message -> assertThat(message).containsOnlyOnce("\"sender\""));
    }
  }

  private ReceiverProcess startSyslogNg(int counted, int lines, int mistaken) throws Exception {
    Program.SYSLOG_NG.require();
    ReceiverProcess.makeCertificate(directory);
    String tls =
        "transport(tls) tls(key-file('%1$s/key.pem') cert-file('%1$s/cert.pem') peer-verify(optional-untrusted))"
            .formatted(directory);
    Path libraries = Program.SYSLOG_NG.location().getParent().resolveSibling("lib/syslog-ng");
    String path =
        """
        log {
          source { %s(ip("127.0.0.1") port(%d) %s log-msg-size(131072)); };
          destination { file("%s" template("$MESSAGE\\n")); };
        };
        """;
    Files.writeString(
        directory.resolve("syslog-ng.conf"),
        "@version: 3.38\noptions { use-dns(no); dns-cache(no); };\n"
            + path.formatted("syslog", counted, tls, directory.resolve("counted"))
            + path.formatted("network", lines, "flags(syslog-protocol)", directory.resolve("lines"))
            + path.formatted("network", mistaken, "", directory.resolve("mistaken")));
    return new ReceiverProcess(
        directory,
        ("env LD_LIBRARY_PATH=%1$s syslog-ng --foreground --no-caps --module-path %1$s/3.38"
                + " -f %2$s/syslog-ng.conf -R %2$s/state -p %2$s/pid -c %2$s/control")
            .formatted(libraries, directory),
        counted,
        lines,
        mistaken);
  }
}
