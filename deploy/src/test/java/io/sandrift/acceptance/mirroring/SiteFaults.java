package io.sandrift.acceptance.mirroring;

import io.sandrift.acceptance.CpuQuotas;
import io.sandrift.acceptance.ReplicaInspector;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Inflicts faults on the servers of both sites and on the whole link, one at a time, and repairs
 * each. Cheap faults are the most frequent, because a restart takes seconds. For one thread.
 */
final class SiteFaults {
  private static final double STARVED_CORES = 0.25;
  private static final double NEARLY_NO_CORES = 0.03;

  private enum Fault {
    SHORT_PAUSE(60),
    PAUSE(3),
    PAUSE_BEYOND_SESSION(1),
    HIDDEN_PAUSE(3),
    LINK_CUT(6),
    ZOOKEEPER_CUT(3),
    PEER_CUT(3),
    FULL_DISK(2),
    STARVATION(4),
    KILL(2),
    POWER_CUT(1),
    POWER_CUT_OF_SITE(1);

    final int weight;

    Fault(int weight) {
      this.weight = weight;
    }
  }

  private static final List<Fault> WEIGHTED =
      Stream.of(Fault.values())
          .flatMap(fault -> Collections.nCopies(fault.weight, fault).stream())
          .toList();

  private final List<FaultySite> sites;
  private final Map<FaultySite, FaultyLink> links;
  private final @Nullable CpuQuotas quotas;
  private final RunJournal journal;
  private final Random random;
  private int boots;

  /**
   * @param quotas null unless the servers are to be starved
   */
  SiteFaults(
      List<FaultySite> sites,
      Map<FaultySite, FaultyLink> links,
      @Nullable CpuQuotas quotas,
      long seed,
      RunJournal journal) {
    this.sites = sites;
    this.links = links;
    this.quotas = quotas;
    this.journal = journal;
    this.random = new Random(seed);
  }

  /** Returns when the time for faults is over, and all are repaired. */
  void run() throws Exception {
    while (journal.areFaultsAllowed()) {
      starveAll();
      last(300, 1500);
      FaultySite site = any(sites);
      Server server = any(site.cluster().servers());
      Fault fault = any(WEIGHTED);
      String where = site.name() + " " + server.id();
      long traffic = site.traffic();
      journal.note("next is " + fault + ": " + where);
      if (inflict(fault, site, server) && site.traffic() > traffic) {
        journal.countFault(fault, where + ", repaired");
      }
    }
    if (quotas != null) {
      quotas.removeLimits();
    }
  }

  /** Replaces the disk of a site's only server with an empty one. */
  void loseDisk(FaultySite site) throws Exception {
    Server server = site.cluster().server(1);
    journal.note("next is LOST_DISK: " + site.name());
    // After a kill, the server's registration would outlast the other site's timeouts.
    server.terminate();
    try (ReplicaInspector inspector = new ReplicaInspector(site.cluster())) {
      inspector.awaitUnregistered(server);
    }
    server.setVariable("SANDRIFT_STORE_REPLACES", site.disk(server).empty());
    server.restart();
    journal.countFault("LOST_DISK", site.name());
  }

  /** Returns false if the fault could hit nothing. */
  private boolean inflict(Fault fault, FaultySite site, Server server) throws Exception {
    RunningCluster cluster = site.cluster();
    int number = cluster.servers().indexOf(server) + 1;
    switch (fault) {
      case SHORT_PAUSE -> pause(server, 50, 600);
      case PAUSE -> pause(server, 2000, 4000);
      case PAUSE_BEYOND_SESSION -> pause(server, 11_000, 14_000);
      case HIDDEN_PAUSE -> pauseUnnoticed(site);
      case LINK_CUT -> {
        return cutLinks(random.nextBoolean() ? sites : List.of(site));
      }
      case ZOOKEEPER_CUT -> {
        cluster.wayToZooKeeper(number).cut();
        last(200, 2000);
        cluster.wayToZooKeeper(number).repair();
      }
      case PEER_CUT -> {
        int other = number % cluster.servers().size() + 1;
        if (other == number) {
          return false;
        }
        cluster.cutLink(number, other);
        last(200, 3000);
        cluster.repairLink(number, other);
      }
      case FULL_DISK -> {
        site.disk(server).fill();
        last(1000, 3000);
        site.disk(server).repair();
      }
      case STARVATION -> {
        if (quotas == null) {
          return false;
        }
        quotas.limit(groupOf(site, server), NEARLY_NO_CORES);
        last(1000, 4000);
      }
      case KILL -> {
        server.kill();
        server.restart();
      }
      case POWER_CUT -> cutPower(site, List.of(server));
      case POWER_CUT_OF_SITE -> cutPower(site, cluster.servers());
    }
    return true;
  }

  private void pause(Server server, int minMillis, int maxMillis) throws Exception {
    server.pause();
    last(minMillis, maxMillis);
    server.resume();
  }

  /** Pauses all servers of a site together with their clocks, as a hypervisor may. */
  private void pauseUnnoticed(FaultySite site) throws Exception {
    for (Server server : site.cluster().servers()) {
      server.pause();
    }
    site.hidePause(last(300, 2500));
    for (Server server : site.cluster().servers()) {
      server.resume();
    }
  }

  private boolean cutLinks(List<FaultySite> unreachable) throws InterruptedException {
    int before = requestsIntoCuts();
    unreachable.forEach(site -> links.get(site).setCut(true));
    last(500, 3000);
    unreachable.forEach(site -> links.get(site).setCut(false));
    return requestsIntoCuts() > before;
  }

  private int requestsIntoCuts() {
    return links.values().stream().mapToInt(FaultyLink::requestsIntoCuts).sum();
  }

  private void cutPower(FaultySite site, List<Server> servers) throws Exception {
    for (Server server : servers) {
      site.disk(server).cacheWrites();
    }
    last(1500, 3000);
    if (servers.size() == 1) {
      servers.get(0).kill();
    } else {
      site.cluster().killAll();
    }
    for (Server server : servers) {
      int pages = site.disk(server).losePower(random.nextBoolean() ? 1 : 0.5, random);
      journal.note("the power cut undid " + pages + " pages of " + server.id());
      server.setVariable("SANDRIFT_BOOT_ID", "boot-" + ++boots);
    }
    if (servers.size() == 1) {
      servers.get(0).restart();
    } else {
      site.cluster().restartAll();
    }
  }

  /** A restarted server is a new process, which has no quota yet. */
  private void starveAll() throws IOException {
    if (quotas != null) {
      for (FaultySite site : sites) {
        for (Server server : site.cluster().servers()) {
          quotas.add(groupOf(site, server), server.pid());
          quotas.limit(groupOf(site, server), STARVED_CORES);
        }
      }
    }
  }

  private static String groupOf(FaultySite site, Server server) {
    return site.name() + "-" + server.id();
  }

  /** Lets the present state last for a random time, and returns that. */
  private Duration last(int minMillis, int maxMillis) throws InterruptedException {
    Duration time = Duration.ofMillis(random.nextInt(minMillis, maxMillis));
    Thread.sleep(time.toMillis());
    return time;
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
