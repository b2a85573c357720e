package io.sandrift.acceptance.mirroring;

import io.sandrift.acceptance.CpuQuotas;
import io.sandrift.acceptance.mirroring.FaultyLink.Stall;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Takes two sites through one seed of {@link MirrorFaultsIT}: the pairing, the random faults, the
 * recovery, and the loss of the single server's disk. For one thread.
 */
final class FaultRun implements AutoCloseable {
  private static final List<String> MIRRORS = List.of("shop", "mail", "wiki", "chat");

  /** How long a standby gets to finish a transfer from a site that has lost its data. */
  private static final Duration AFTER_LOSS = Duration.ofSeconds(5);

  private interface Work {
    void by(MirrorOperator operator) throws Exception;
  }

  private final FaultPlan plan;
  private final SplittableRandom seeds;
  private final RunJournal journal;
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final List<FaultySite> sites = new ArrayList<>();
  private final Map<FaultySite, FaultyLink> links = new HashMap<>();
  private final List<MirrorOperator> operators = new ArrayList<>();

  FaultRun(FaultPlan plan, long seed, RunJournal journal) {
    this.plan = plan;
    this.seeds = new SplittableRandom(seed);
    this.journal = journal;
  }

  void run(Path directory, Duration faultTime) throws Exception {
    CpuQuotas quotas = plan.isStarved() ? own(new CpuQuotas()) : null;
    startSite("east", plan.isEastLarge(), directory);
    startSite("west", !plan.isEastLarge(), directory);
    pair(sites.get(0), sites.get(1));
    for (String name : MIRRORS) {
      Random random = new Random(seeds.nextLong());
      CheckedMirror mirror = own(new CheckedMirror(name, sites, random, journal));
      operators.add(new MirrorOperator(mirror, links, random, journal));
    }
    inParallel(operator -> operator.mirror.create());

    SiteFaults faults = new SiteFaults(sites, links, quotas, seeds.nextLong(), journal);
    journal.allowFaults(faultTime);
    CompletableFuture<Void> repaired = journal.start("the faults", faults::run);
    operators.forEach(operator -> journal.start("a watcher", () -> operator.watch(sites)));
    try {
      inParallel(MirrorOperator::run);
    } finally {
      repaired.join();
    }
    journal.note("the faults have ended");
    inParallel(MirrorOperator::awaitRecovery);

    loseDisk(faults, sites.get(plan.isEastLarge() ? 1 : 0));
    inParallel(MirrorOperator::awaitRecovery);
    inParallel(operator -> operator.roles.switchOver());
  }

  private void startSite(String name, boolean isLarge, Path directory) throws Exception {
    FaultySite site = own(new FaultySite(name, isLarge, plan, directory, journal));
    sites.add(site);
    links.put(site, own(new FaultyLink(site, seeds.nextLong(), journal)));
    Path backups = Files.createDirectory(directory.resolve(name + "-backups"));
    site.insist(
        "PUT", VolumeChanges.BACKUP_TARGET, Map.of("url", "file://" + backups, "encrypted", false));
  }

  private void pair(FaultySite east, FaultySite west) throws Exception {
    String token =
        east.insist("POST", "/v1/pair-tokens", Map.of("addresses", links.get(east).addresses()))
            .required("token")
            .asText();
    west.insist(
        "POST",
        "/v1/pairs",
        Map.of(
            "name",
            east.name(),
            "token",
            token,
            "as",
            west.name(),
            "addresses",
            links.get(west).addresses()));
  }

  /**
   * Empties the single server in mid-transfer. It is the standby of the first mirror, and the
   * active site of the others, whose transfers then read zeros.
   */
  private void loseDisk(SiteFaults faults, FaultySite single) throws Exception {
    Map<MirrorOperator, Stall> stalls = new ConcurrentHashMap<>();
    inParallel(
        operator -> {
          if ((operator.mirror.standby() == single) != (operator == operators.get(0))) {
            operator.roles.switchOver();
          }
        });
    inParallel(
        operator -> {
          stalls.put(operator, operator.roles.stallTransfer());
          if (operator.mirror.active() == single) {
            operator.mirror.host(single).detach();
          }
        });
    faults.loseDisk(single);
    inParallel(
        operator -> {
          for (String volume : operator.mirror.names.volumes("")) {
            journal.await(
                volume + " is online",
                () ->
                    single
                        .call("GET", "/v1/volumes/" + volume, null)
                        .body()
                        .path("online")
                        .asBoolean());
          }
          stalls.get(operator).close();
        });
    Thread.sleep(AFTER_LOSS.toMillis());
    inParallel(
        operator -> {
          operator.mirror.drill();
          if (operator.mirror.active() == single) {
            operator.roles.failOverFromLostDisk();
          }
        });
  }

  private void inParallel(Work work) {
    operators.stream()
        .map(each -> journal.start(each.mirror.names.mirror(), () -> work.by(each)))
        .toList()
        .forEach(CompletableFuture::join);
    journal.requireNoFailure();
  }

  /** Saves the steps, the hosts' logs, the servers' logs, and each site's last status. */
  void saveLogs(Path directory) throws Exception {
    for (FaultySite site : sites) {
      journal.note(site.name() + " ends with " + site.call("GET", "/v1/mirrors", null).body());
      site.cluster().saveLogs(directory.resolve(site.name()));
    }
    Files.write(Files.createDirectories(directory).resolve("steps.log"), journal.lines());
    for (MirrorOperator operator : operators) {
      Path file = directory.resolve(operator.mirror.names.mirror() + "-hosts.log");
      Files.write(file, operator.mirror.log.transcript());
    }
  }

  private <T extends AutoCloseable> T own(T resource) {
    resources.push(resource);
    return resource;
  }

  /** Closes all resources, the newest first, even if one of them fails. */
  @Override
  public void close() throws Exception {
    if (!resources.isEmpty()) {
      try (AutoCloseable oldest = resources.removeLast()) {
        close();
      }
    }
  }
}
