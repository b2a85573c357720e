package io.sandrift.acceptance.overload;

import static java.util.stream.Collectors.joining;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * Hosts with the timeouts of Linux, each with a {@link VerifiedLoad} on its own volume. Their
 * errors become findings. Safe for all threads.
 */
final class Hosts implements AutoCloseable {
  private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration PING = Duration.ofSeconds(5);

  /** The target has answered a login with an error, as opposed to answering late. */
  private static final Pattern REFUSAL = Pattern.compile("status 0x|there is no target");

  private final Initiator initiator =
      new Initiator(
          InitiatorOptions.DEFAULT
              .withTimeouts(LOGIN_TIMEOUT, LOGIN_TIMEOUT, RECOVERY_TIMEOUT, RECOVERY_TIMEOUT)
              .withKeepAlive(PING, PING));
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<String, VerifiedLoad> loads = new ConcurrentHashMap<>();
  private final AtomicInteger repeatedLogins = new AtomicInteger();
  private final RunningCluster cluster;
  private final Findings findings;

  Hosts(RunningCluster cluster, Findings findings) {
    this.cluster = cluster;
    this.findings = findings;
  }

  /**
   * Starts a host on the first MiB of a volume.
   *
   * @return completes when the host has logged in, or has stopped trying
   */
  CompletableFuture<Void> start(String volume, int mebibytes, Duration pause, long seed) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            loads.put(volume, VerifiedLoad.spread(logIn(volume), mebibytes, pause, seed));
          } catch (IOException | InterruptedException e) {
            findings.add("a host can't log in", volume + ": " + e);
          }
        },
        threads);
  }

  private BlockDevice logIn(String volume) throws IOException, InterruptedException {
    List<Server> servers = new ArrayList<>(cluster.servers());
    Collections.rotate(servers, volume.hashCode());
    String portals = servers.stream().map(Server::portal).collect(joining(","));
    DeviceUrl url =
        DeviceUrl.parse("iscsi://" + portals + "/" + new VolumeName(volume).targetName() + "/0");
    long began = System.nanoTime();
    while (true) {
      try {
        return initiator.open(url);
      } catch (IOException e) {
        if (System.nanoTime() - began > RECOVERY_TIMEOUT.toNanos()) {
          throw e;
        }
        if (REFUSAL.matcher(e.toString()).find()) {
          findings.add("a login was refused", volume + ": " + e);
        }
        repeatedLogins.incrementAndGet();
        TimeUnit.SECONDS.sleep(1); // as open-iscsi does between two attempts
      }
    }
  }

  /** Sets the pause between two commands for the hosts of these volumes. */
  void pace(List<String> volumes, Duration pause) {
    volumes.stream().filter(loads::containsKey).forEach(each -> loads.get(each).paced(pause));
  }

  long commands() {
    return loads.values().stream().mapToLong(VerifiedLoad::steps).sum();
  }

  double longestWaitSeconds() {
    return loads.values().stream().mapToDouble(VerifiedLoad::longestMillis).max().orElse(0) / 1e3;
  }

  int repeatedLogins() {
    return repeatedLogins.get();
  }

  /** Stops the hosts, and lets each read all its data back. */
  void verify() {
    loads.entrySet().stream()
        .map(
            host ->
                CompletableFuture.runAsync(() -> verify(host.getKey(), host.getValue()), threads))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private void verify(String volume, VerifiedLoad load) {
    try {
      load.verify();
    } catch (Exception | AssertionError e) {
      findings.add(
          "a host got an error or wrong data",
          volume + ": " + (load.failure() == null ? e : load.failure()));
    }
  }

  @Override
  public void close() {
    loads.values().forEach(VerifiedLoad::stop);
    threads.shutdownNow();
    initiator.close();
  }
}
