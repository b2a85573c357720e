package io.sandrift.acceptance.overload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Collects what the servers say in their status, their alerts and their logs, and makes a finding
 * of each wrong {@link Blame}. Its own thread polls the servers in turn.
 */
final class MessageCheck implements AutoCloseable {
  private static final Duration POLL_PERIOD = Duration.ofSeconds(4);
  private static final Pattern WARNING = Pattern.compile(" (WARN|ERROR) +(\\[.*?] )?(\\w+: )?");
  private static final ObjectMapper JSON = new ObjectMapper();

  private final RunningCluster cluster;
  private final Set<String> harmed;
  private final Findings findings;
  private final Thread poller = new Thread(this::poll, "status-poller");
  private final Map<String, Integer> logStarts = new HashMap<>();
  private final List<String> transcript = new ArrayList<>();
  private final Set<String> reported = new HashSet<>();

  MessageCheck(RunningCluster cluster, Set<String> harmed, Findings findings) {
    this.cluster = cluster;
    this.harmed = harmed;
    this.findings = findings;
  }

  /** Earlier lines of the logs are ignored: at its start, a server warns about its machine. */
  void start() {
    cluster.servers().forEach(server -> logStarts.put(server.id(), server.output().length()));
    poller.setDaemon(true);
    poller.start();
  }

  private void poll() {
    try {
      for (int i = 0; ; i++) {
        ask(cluster.servers().get(i % cluster.servers().size()));
        Thread.sleep(POLL_PERIOD.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void ask(Server server) throws InterruptedException {
    try {
      JsonNode status = JSON.readTree(cluster.get(server, "/v1/cluster"));
      for (String list : List.of("problems", "warnings")) {
        status.path(list).forEach(line -> judge("status", server, line.asText()));
      }
      for (JsonNode alert : JSON.readTree(cluster.get(server, "/v1/alerts")).path("alerts")) {
        judge("alert", server, alert.path("name").asText() + ": " + alert.path("summary").asText());
      }
    } catch (IOException e) {
      note(server.id() + " gave no status: " + e);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      findings.add("the status can't be read", e.toString());
    }
  }

  /** Stops polling, and checks the logs. */
  void finish() throws InterruptedException {
    poller.interrupt();
    poller.join(Duration.ofMinutes(1).toMillis());
    for (Server server : cluster.servers()) {
      for (String line : server.output().substring(logStarts.get(server.id())).lines().toList()) {
        Matcher warning = WARNING.matcher(line);
        if (warning.find()) {
          judge("log", server, line.substring(warning.end()));
        }
      }
    }
  }

  /** Messages that differ only in numbers make one finding. */
  synchronized void judge(String source, Server server, String message) {
    String line = "%s of %s: %s".formatted(source, server.id(), message);
    note(line);
    Blame.wronglyBlamed(message, harmed)
        .filter(part -> reported.add(source + message.replaceAll("\\d+", "")))
        .ifPresent(part -> findings.add("a message blames " + part, line));
  }

  private synchronized void note(String line) {
    transcript.add(Findings.now() + " " + line);
  }

  /** All messages, whether they blame a part or not. */
  synchronized List<String> transcript() {
    return List.copyOf(transcript);
  }

  @Override
  public void close() {
    poller.interrupt();
  }
}
