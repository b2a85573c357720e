package io.sandrift.server.admin.volumes;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.iscsi.qos.ClassLimits;
import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.diagnosis.CauseShare;
import io.sandrift.server.monitoring.diagnosis.ClusterProfiler;
import io.sandrift.server.monitoring.diagnosis.Diagnosis;
import io.sandrift.server.monitoring.diagnosis.Forwarding;
import io.sandrift.server.monitoring.diagnosis.PlannerFacts;
import io.sandrift.server.monitoring.diagnosis.ZoneCrossing;
import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.volumes.DiagnosisView;
import io.sandrift.volume.balance.LocalityOutlook;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves {@code /v1/volumes/{name}/why}: diagnoses a slow volume. It samples the volume's I/O on
 * all servers for a few seconds, and reports the causes of its latency.
 */
public final class WhyResource implements AdminResource {

  private static final int DEFAULT_SECONDS = 3;

  /** Each holds one of the admin API's threads for seconds. */
  private static final int MAX_AT_ONCE = 2;

  private final VolumeCatalog catalog;
  private final ClassLimits classes;
  private final ClusterProfiler watches;
  private final Supplier<Set<ServerId>> servers;
  private final ZooKeeperStatus coordination;
  private final Function<Volume, List<String>> diskTroubles;
  private final Supplier<List<Alert>> alerts;
  private final Function<VolumeId, LocalityOutlook> outlooks;
  private final Semaphore places = new Semaphore(MAX_AT_ONCE);

  public WhyResource(
      VolumeCatalog catalog,
      ClassLimits classes,
      ClusterProfiler watches,
      Supplier<Set<ServerId>> servers,
      ZooKeeperStatus coordination,
      Function<Volume, List<String>> diskTroubles,
      Supplier<List<Alert>> alerts,
      Function<VolumeId, LocalityOutlook> outlooks) {
    this.outlooks = outlooks;
    this.alerts = alerts;
    this.diskTroubles = diskTroubles;
    this.catalog = catalog;
    this.classes = classes;
    this.watches = watches;
    this.servers = servers;
    this.coordination = coordination;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.get("/v1/volumes/{name}/why", Role.VIEWER, this::diagnose);
  }

  private void diagnose(Exchange exchange) {
    coordination.require();
    Volume volume = VolumesResource.find(exchange, catalog);
    int seconds = exchange.number("seconds", 1, ClusterProfiler.MAX_SECONDS, DEFAULT_SECONDS);
    if (!places.tryAcquire()) {
      throw new Problem(
          429, MAX_AT_ONCE + " diagnoses are running here; try again in a few seconds");
    }
    try {
      exchange.answer(view(volume, seconds, watches.watch(servers.get(), volume.name(), seconds)));
    } finally {
      places.release();
    }
  }

  /** The alerts' texts of the starved servers that have the volume's copies or sessions. */
  private Map<String, String> starvedServers(Volume volume, ClusterProfiler.Result seen) {
    Set<String> involved = new HashSet<>();
    seen.observations().stream()
        .filter(server -> server.sessions() > 0)
        .forEach(server -> involved.add(server.server()));
    seen.missing().keySet().forEach(server -> involved.add(server.value()));
    // A volume without hosts waits for nobody.
    if (!involved.isEmpty()) {
      watches.holders(volume).forEach(server -> involved.add(server.value()));
    }
    Map<String, String> starved = new TreeMap<>();
    alerts.get().stream()
        .filter(alert -> alert.is(AlertType.SERVER_STARVED) && involved.contains(alert.server()))
        .forEach(alert -> starved.put(alert.server(), alert.summary()));
    return starved;
  }

  private DiagnosisView view(Volume volume, int seconds, ClusterProfiler.Result seen) {
    String name = volume.name().value();
    Traffic traffic = Diagnosis.traffic(seen.observations());
    Map<String, String> starved = starvedServers(volume, seen);
    if (traffic.equals(Traffic.NONE)
        && starved.isEmpty()
        && !seen.missing().isEmpty()
        && seen.observations().stream().allMatch(server -> server.underWay() == 0)) {
      throw new Problem(
          504,
          "server-silent",
          "volume '%s' is idle at the servers that answer; its hosts may be at %s (%s); see 'sandrift cluster status'"
              .formatted(
                  name,
                  Words.listed(seen.missing().keySet()),
                  seen.missing().values().iterator().next()));
    }
    PlannerFacts planner = watches.plannerFacts(volume);
    List<CauseShare> findings =
        Diagnosis.blaming(
            starved, Diagnosis.of(name, classes.inForce(volume), planner, seen.observations()));
    List<String> warnings = new ArrayList<>(diskTroubles.apply(volume));
    planner.slow().stream()
        .filter(slow -> !starved.containsKey(slow.part().server().value()))
        .forEach(slow -> warnings.add(slow.inWords()));
    List<MissingServer> missing = new ArrayList<>();
    seen.missing()
        .forEach((server, reason) -> missing.add(new MissingServer(server.value(), reason)));
    return new DiagnosisView(
        name,
        seconds,
        findings.get(0).cause().toString(),
        Math.round(10 * traffic.queueDepth()) / 10.0,
        VolumeTrafficQuery.view(traffic),
        findings.stream().map(WhyResource::finding).toList(),
        locality(watches.forwarding(volume, seen.observations()), outlooks.apply(volume.lineage())),
        watches.crossing(volume, seen.observations()).map(WhyResource::zones).orElse(null),
        warnings,
        missing);
  }

  private static DiagnosisView.Finding finding(CauseShare finding) {
    return new DiagnosisView.Finding(
        finding.cause().toString(),
        Math.round(100 * finding.share()) / 100.0,
        finding.subject(),
        finding.summary(),
        finding.advice());
  }

  private static DiagnosisView.Locality locality(Forwarding forwarding, LocalityOutlook outlook) {
    LocalityOutlook.Obstacle obstacle = outlook.obstacle();
    ServerId home = forwarding.homeServer();
    return new DiagnosisView.Locality(
        home == null ? null : home.value(),
        forwarding.forwardedShare(),
        forwarding.networkShare(),
        outlook.bytesToCopy(),
        obstacle == null ? null : obstacle.name().toLowerCase(Locale.ROOT).replace('_', '-'),
        (forwarding.summary() + " " + outlook.inWords()).strip());
  }

  private static DiagnosisView.Zones zones(ZoneCrossing crossing) {
    return new DiagnosisView.Zones(
        List.copyOf(crossing.hosts()),
        List.copyOf(crossing.servers()),
        crossing.primaries(),
        crossing.crossingShare(),
        crossing.summary());
  }
}
