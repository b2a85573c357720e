package io.sandrift.acceptance.overload;

import static java.util.stream.Collectors.joining;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.CpuQuotas;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Tool;
import io.sandrift.acceptance.overload.OverloadPlan.Paused;
import io.sandrift.acceptance.overload.OverloadPlan.Rebuild;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Applies the faults of an {@link OverloadPlan} to the servers: CPU quotas, pauses and a kill. */
final class Trigger {
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(3);
  private static final Duration OUTAGE = Duration.ofSeconds(3);

  private final OverloadPlan plan;
  private final RunningCluster cluster;
  private final CpuQuotas quotas;
  private final Server victim;

  Trigger(OverloadPlan plan, RunningCluster cluster, CpuQuotas quotas) {
    this.plan = plan;
    this.cluster = cluster;
    this.quotas = quotas;
    this.victim = cluster.server(plan.victim());
  }

  void setUsualQuotas() throws IOException {
    for (Server server : cluster.servers()) {
      quotas.limit(server.id(), plan.usualCores());
    }
  }

  /** Returns when the trigger's time is over, and the servers have their usual quotas again. */
  void run() throws Exception {
    long began = System.nanoTime();
    for (int i = 0; i < OverloadPlan.SERVERS; i++) {
      quotas.limit(cluster.server(i + 1).id(), plan.triggerCores().get(i));
    }
    if (plan.rebuild() != Rebuild.NONE) {
      log("killing " + victim.id());
      victim.kill();
    }
    if (plan.rebuild() == Rebuild.RESTART) {
      sleepUntil(began, OUTAGE);
      victim.restart();
      quotas.add(victim.id(), victim.pid());
      log(victim.id() + " has started again");
    }
    long pausesBegan = System.nanoTime();
    for (int i = 0; plan.paused() != Paused.NONE && i < plan.pauseCount(); i++) {
      sleepUntil(pausesBegan, FIRST_PAUSE.plus(OverloadPlan.PAUSE_PERIOD.multipliedBy(i)));
      pause(plan.paused() == Paused.ALL ? cluster.servers() : List.of(victim));
    }
    sleepUntil(began, OverloadPlan.TRIGGER);
    setUsualQuotas();
  }

  /** Begins the removal of the killed server. An overloaded server may have to be asked again. */
  void removeVictim() {
    String path = "/v1/servers/" + victim.id() + "/remove";
    await("the removal of " + victim.id() + " begins")
        .atMost(Duration.ofMinutes(2))
        .pollDelay(OUTAGE)
        .pollInterval(OUTAGE)
        .until(
            () -> {
              HttpResponse<String> answer = cluster.send(survivor(), "POST", path, Map.of()).get();
              log("the removal is answered with " + answer.statusCode());
              return answer.statusCode() / 100 == 2;
            });
  }

  /** A server that isn't killed. */
  Server survivor() {
    return cluster.server(plan.victim() % OverloadPlan.SERVERS + 1);
  }

  /** One command signals all servers, so that they stop and continue at the same moment. */
  private void pause(List<Server> servers) throws Exception {
    String pids =
        servers.stream()
            .filter(Server::isAlive)
            .map(server -> Long.toString(server.pid()))
            .collect(joining(" "));
    log("a pause begins");
    String script =
        "kill -STOP %s; sleep %s; kill -CONT %s"
            .formatted(pids, plan.pause().toMillis() / 1e3, pids);
    Tool.run(Duration.ofMinutes(1), "sh", "-c", script).expectSuccess();
  }

  /** The plan prescribes these times; nothing is awaited. */
  private static void sleepUntil(long began, Duration offset) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(began + offset.toNanos() - System.nanoTime());
  }

  static void log(String event) {
    System.out.println("  " + Findings.now() + " " + event);
  }
}
