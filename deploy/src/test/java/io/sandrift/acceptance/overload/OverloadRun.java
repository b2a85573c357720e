package io.sandrift.acceptance.overload;

import static io.sandrift.acceptance.TestVolume.MIB;
import static io.sandrift.acceptance.overload.Trigger.log;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.CpuQuotas;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import io.sandrift.acceptance.Tool;
import io.sandrift.acceptance.overload.OverloadPlan.Rebuild;
import io.sandrift.volume.partition.PartitionState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;

/** Takes a cluster through one plan: a calm time, the trigger, and the recovery. For one thread. */
final class OverloadRun implements AutoCloseable {
  private static final Duration LIGHT_PAUSE = Duration.ofMillis(200);
  private static final Duration STORM_HOST_PAUSE = Duration.ofSeconds(5);
  private static final int STORM_HOST_MEBIBYTES = 16;
  private static final int BACKUP_MEBIBYTES = 8;
  private static final Duration MEASUREMENT = Duration.ofSeconds(4);
  private static final Duration RESYNC_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration STAYS_IN_SYNC = Duration.ofSeconds(15);
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(3);

  private final OverloadPlan plan;
  private final long seed;
  private final RunningCluster cluster;
  private final CpuQuotas quotas;
  private final Findings findings;
  private final Set<String> harmed;
  private final Hosts hosts;
  private final CopyCheck copies;
  private final MessageCheck messages;
  private final Trigger trigger;
  private final List<String> volumes;
  private final List<String> stormVolumes;
  private final ExecutorService commands = Executors.newFixedThreadPool(8);

  OverloadRun(
      OverloadPlan plan, long seed, RunningCluster cluster, CpuQuotas quotas, Findings findings) {
    this.plan = plan;
    this.seed = seed;
    this.cluster = cluster;
    this.quotas = quotas;
    this.findings = findings;
    harmed =
        plan.harmedServer().stream()
            .mapToObj(number -> cluster.server(number).id())
            .collect(Collectors.toSet());
    hosts = new Hosts(cluster, findings);
    copies = new CopyCheck(cluster.zookeeper().getConnectString(), findings);
    messages = new MessageCheck(cluster, harmed, findings);
    trigger = new Trigger(plan, cluster, quotas);
    volumes = IntStream.range(0, plan.partitions().size()).mapToObj(i -> "v" + i).toList();
    stormVolumes = IntStream.range(0, plan.logins()).mapToObj(i -> "storm" + i).toList();
  }

  /** Returns the run's figures in words. */
  String run(Path directory) throws Exception {
    for (Server server : cluster.servers()) {
      quotas.add(server.id(), server.pid());
    }
    createVolumes();
    if (plan.hasBackup()) {
      prepareBackup(directory);
    }
    copies.start();
    messages.start();
    startHosts();

    Throughput before = measureBusyHosts();
    trigger.setUsualQuotas();
    Throughput light = measure();

    log("the trigger begins");
    harmed.forEach(copies::excuse);

    hosts.pace(volumes, plan.areHostsBusy() ? Duration.ZERO : LIGHT_PAUSE);
    List<Future<?>> work = startWork();
    Throughput overloaded = Throughput.during(cluster, hosts, trigger::run);
    hosts.pace(volumes, LIGHT_PAUSE);
    log("the quotas are as usual");
    for (Future<?> each : work) {
      each.get(STEP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    log("the trigger has ended");

    String recovery = checkRecovery();
    quotas.removeLimits();
    // The first measurement may include Java's compiler and the first writes to partitions.
    Throughput calm = before.cheaperOf(measureBusyHosts());
    hosts.verify();
    messages.finish();
    double cores = plan.triggerCores().stream().mapToDouble(Double::doubleValue).sum();
    return "%s; longest wait %.1f s; %d logins repeated; %d copies dropped; %s"
        .formatted(
            overloaded.compareWith(calm, cores, (plan.areHostsBusy() ? calm : light).rate()),
            hosts.longestWaitSeconds(),
            hosts.repeatedLogins(),
            copies.drops(),
            recovery);
  }

  private void createVolumes() throws Exception {
    List<Callable<Void>> creations = new ArrayList<>();
    for (int i = 0; i < volumes.size(); i++) {
      int partitions = plan.partitions().get(i);
      creations.add(
          creation(
              volumes.get(i), Map.of("sizeBytes", partitions * MIB, "partitions", partitions)));
    }
    stormVolumes.forEach(name -> creations.add(creation(name, Map.of("sizeBytes", 64 * MIB))));
    for (Future<Void> creation : commands.invokeAll(creations)) {
      creation.get();
    }
  }

  private Callable<Void> creation(String name, Map<String, Object> properties) {
    return () -> {
      cluster.createVolume(name, properties);
      return null;
    };
  }

  private void prepareBackup(Path directory) throws Exception {
    cluster.createVolume("saved", BACKUP_MEBIBYTES * MIB);
    new TestVolume(cluster.server(1).url("saved")).write(1, 0, BACKUP_MEBIBYTES * MIB);
    Path target = Files.createDirectory(directory.resolve("backups"));
    String key = directory.resolve("key").toString();
    cluster.sandrift("backup", "target", "add", "nas", "file://" + target, "--key-file", key);
  }

  private void startHosts() {
    IntStream.range(0, volumes.size())
        .mapToObj(i -> hosts.start(volumes.get(i), plan.partitions().get(i), LIGHT_PAUSE, seed + i))
        .toList()
        .forEach(CompletableFuture::join);
    await("all copies are in sync before the trigger")
        .atMost(STEP_TIMEOUT)
        .until(() -> copies.volumes() >= volumes.size() && copies.degraded().isEmpty());
  }

  private Throughput measureBusyHosts() throws Exception {
    hosts.pace(volumes, Duration.ZERO);
    Throughput best = measure().cheaperOf(measure());
    hosts.pace(volumes, LIGHT_PAUSE);
    return best;
  }

  private Throughput measure() throws Exception {
    return Throughput.during(cluster, hosts, () -> Thread.sleep(MEASUREMENT.toMillis()));
  }

  /** Starts what hosts and administrators do during the trigger. */
  private List<Future<?>> startWork() {
    List<Future<?>> work = new ArrayList<>();
    for (String volume : stormVolumes) {
      work.add(hosts.start(volume, STORM_HOST_MEBIBYTES, STORM_HOST_PAUSE, seed + work.size()));
    }
    if (plan.rebuild() == Rebuild.REMOVAL) {
      harmed.forEach(copies::noteRemoval);
      work.add(commands.submit(trigger::removeVictim));
    }
    if (plan.hasBackup()) {
      work.add(commands.submit(this::backUp));
    }
    return work;
  }

  /** The backup is only load. It may fail, but its message must not blame a healthy part. */
  private void backUp() {
    Server server = trigger.survivor();
    Tool.Result result =
        Sandrift.execute("backup", "create", "saved", "--to", "nas", "--admin", server.admin());
    log("the backup has ended with exit code " + result.exitCode());
    if (result.exitCode() != 0) {
      messages.judge("backup command", server, result.output().strip());
    }
  }

  private String checkRecovery() throws InterruptedException {
    long ended = System.nanoTime();
    try {
      await().atMost(RESYNC_TIMEOUT).until(() -> copies.degraded().isEmpty());
    } catch (ConditionTimeoutException e) {
      List<PartitionState> degraded = copies.degraded();
      findings.add(
          "copies are out of sync a minute after the trigger",
          degraded.size() + " partitions, such as " + degraded.stream().limit(2).toList());
      return "not in sync after a minute";
    }
    Duration took = Duration.ofNanos(System.nanoTime() - ended);
    log("all copies are in sync");
    copies.endExcuses();
    // Repairs can cause a second wave of drops much later, so a run with drops is watched longer.
    Duration rest = copies.drops() > 0 ? RESYNC_TIMEOUT.minus(took) : Duration.ZERO;
    Thread.sleep(Math.max(STAYS_IN_SYNC.toMillis(), rest.toMillis()));
    return "in sync after " + took.toSeconds() + " s";
  }

  /** Saves the servers' logs, and what the status and the alerts said. */
  void saveLogs(Path directory) throws IOException {
    cluster.saveLogs(directory);
    Files.write(directory.resolve("messages.log"), messages.transcript());
  }

  @Override
  public void close() {
    commands.shutdownNow();
    messages.close();
    copies.close();
    hosts.close();
  }
}
