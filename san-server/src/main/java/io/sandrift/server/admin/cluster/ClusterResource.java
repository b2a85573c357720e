package io.sandrift.server.admin.cluster;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.ListRequest;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.net.peer.PeerVersions;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.api.cluster.ServerHealthView;
import io.sandrift.volume.api.cluster.ServerHealthView.Health;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.redundancy.Redundancy;
import io.sandrift.volume.redundancy.VolumeReplicaReport;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.Fullness.Level;
import io.sandrift.volume.text.Words;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves {@code /v1/cluster}: reports the cluster's health, the state of every server and volume,
 * and a plain description of each problem.
 */
public final class ClusterResource implements AdminResource {

  private final ServerStatus status;
  private final UsageQuery usageQuery;
  private final RedundancyQuery redundancies;
  private final ZooKeeperStatus coordination;
  private final ClusterRoles roles;
  private final Supplier<Optional<UUID>> id;
  private final Supplier<List<String>> warnings;
  private final Supplier<List<Alert>> alerts;

  /**
   * @param warnings are added to the answer, and don't count against the health
   */
  public ClusterResource(
      ServerStatus status,
      UsageQuery usageQuery,
      RedundancyQuery redundancies,
      ZooKeeperStatus coordination,
      ClusterRoles roles,
      Supplier<Optional<UUID>> id,
      Supplier<List<String>> warnings,
      Supplier<List<Alert>> alerts) {
    this.alerts = alerts;
    this.warnings = warnings;
    this.id = id;
    this.status = Objects.requireNonNull(status);
    this.usageQuery = Objects.requireNonNull(usageQuery);
    this.redundancies = Objects.requireNonNull(redundancies);
    this.coordination = Objects.requireNonNull(coordination);
    this.roles = Objects.requireNonNull(roles);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.link("cluster", "/v1/cluster").get("/v1/cluster", Role.VIEWER, this::show);
  }

  private void show(Exchange exchange) {
    List<String> problems = new ArrayList<>();
    int mostNames = ListRequest.maxNames(exchange);

    List<Member> members = status.members();
    RedundancyQuery.Poll begun = redundancies.poll();
    Map<ServerId, PeerQueries.Reply<UsageQuery.Store>> stores = usageQuery.stores();
    RedundancyQuery.Poll survey = redundancies.afterHandOvers(begun);
    Optional<String> staleReason = coordination.trouble().or(survey::staleReason);
    staleReason.ifPresent(problems::add);
    redundancies.split().ifPresent(problems::add);
    Optional<Instant> awaySince = coordination.awaySince();
    List<ServerHealthView> servers = new ArrayList<>();
    for (Member member : members) {
      servers.add(server(member, stores.getOrDefault(member.id(), NOT_ASKED), survey, problems));
    }

    versions(members, problems);
    List<Redundancy> volumes = survey.all();
    List<String> causes = new ArrayList<>(problems);
    gone(members, volumes, servers, problems, causes);
    unreadable(problems);
    unreadable(causes);
    DeadDisks disks = DeadDisks.in(stores);
    // No remedy for a volume works without ZooKeeper, and most aren't needed once it is back.
    Function<Redundancy, Optional<String>> advice =
        volume ->
            staleReason.isPresent()
                ? Optional.empty()
                : redundancies.advice(volume).map(disks::namedIn);
    causes.addAll(VolumeProblems.byCause(volumes, advice));
    problems.addAll(VolumeProblems.byVolume(volumes, advice));
    List<String> notes = notes(volumes);
    members.stream()
        .flatMap(member -> Stream.ofNullable(stores.getOrDefault(member.id(), NOT_ASKED).view()))
        .flatMap(store -> Stream.ofNullable(store.diskNotes()))
        .forEach(notes::addAll);
    Optional<EnsembleState> ensemble = coordination.ensemble();
    ensemble
        .filter(state -> state.spareVoters() == 0)
        .ifPresent(state -> notes.add(0, "the cluster can't fail over. " + state.summary()));

    boolean isFailing = volumes.stream().anyMatch(this::isFailing);
    Set<String> gone =
        volumes.stream()
            .flatMap(each -> each.away().stream())
            .map(ServerId::value)
            .collect(Collectors.toSet());
    HealthFindings findings = new HealthFindings(causes, gone, disks, warnings.get(), alerts.get());
    ClusterStatusView.ZooKeeper zookeeper =
        new ClusterStatusView.ZooKeeper(
            coordination.connectString(),
            awaySince.isEmpty(),
            awaySince.orElse(null),
            ensemble.map(state -> state.spareVoters() > 0).orElse(null));
    exchange.answer(
        new ClusterStatusView(
            OpenEnum.of(findings.health(isFailing)),
            null,
            status.self().id().value(),
            id.get().map(UUID::toString).orElse(null),
            zookeeper,
            servers,
            notes,
            byState(volumes, staleReason.isEmpty(), mostNames),
            findings.diagnosis(problems)));
  }

  /**
   * Groups the volumes by redundancy state. Stale partition maps can show that copies are missing,
   * but not that all are in sync, so healthy volumes are then listed as unconfirmed.
   */
  private static ClusterStatusView.VolumeStates byState(
      List<Redundancy> volumes, boolean isCurrent, int mostNames) {
    long total = volumes.stream().filter(each -> !each.volume().isDeleted()).count();

    Map<String, List<VolumeName>> byState = new LinkedHashMap<>();
    for (Redundancy.State state : Redundancy.State.values()) {
      byState.put(state.toString(), Redundancy.names(volumes, each -> each.state() == state));
    }
    if (!isCurrent) {
      byState.put("unconfirmed", byState.put(Redundancy.State.WHOLE.toString(), List.of()));
    }
    Map<String, List<String>> names = new LinkedHashMap<>();
    Map<String, Integer> counts = new LinkedHashMap<>();
    byState.forEach(
        (state, found) -> {
          names.put(state, found.stream().limit(mostNames).map(VolumeName::value).toList());
          counts.put(state, found.size());
        });
    return new ClusterStatusView.VolumeStates(names, total, counts);
  }

  private void unreadable(List<String> problems) {
    Set<VolumeName> names = redundancies.unreadable();
    if (!names.isEmpty()) {
      problems.add(
          "the records of "
              + Words.listed(names)
              + " in ZooKeeper can't be read; 'sandrift volume show NAME' says why");
    }
  }

  private static final PeerQueries.Reply<UsageQuery.Store> NOT_ASKED =
      new PeerQueries.Reply<>(null, "it joined while this was asked");

  private ServerHealthView server(
      Member member,
      PeerQueries.Reply<UsageQuery.Store> reply,
      RedundancyQuery.Poll survey,
      List<String> problems) {
    ServerId server = member.id();
    UsageQuery.Store store = reply.view();
    Health health;
    if (store == null) {
      problems.add(reply.missing());
      health = Health.SILENT;
    } else {
      health = storeHealth(server, store, problems);
    }
    Optional<String> fault = fault(server, survey);
    fault.ifPresent(problems::add);
    return new ServerHealthView(
        server.value(),
        ServerResource.registration(member),
        roles.of(server),
        redundancies.maintenanceUntil(server).orElse(null),
        OpenEnum.of(fault.isPresent() ? Health.FAILED : health),
        store == null ? reply.missing() : null,
        null,
        store == null ? null : usage(store));
  }

  private static ServerHealthView.Usage usage(UsageQuery.Store store) {
    return new ServerHealthView.Usage(
        store.capacityBytes(), store.allocatedBytes(), store.sessions(), store.deadDisks());
  }

  private static Health storeHealth(
      ServerId server, UsageQuery.Store store, List<String> problems) {
    Health health = Health.OK;
    ServerHealthView.Usage usage = usage(store);
    Fullness fullness = new Fullness(usage.capacityBytes(), usage.allocatedBytes());
    if (fullness.isAbove(Level.NEARLY_FULL)) {
      health = fullness.isAbove(Level.FULL) ? Health.FULL : Health.NEARLY_FULL;
      problems.add(
          "server "
              + server
              + " has used "
              + Math.round(100 * fullness.share())
              + " % of its space; delete or move something, or add a server");
    }
    String damage = store.damage();
    if (!damage.isEmpty()) {
      health = Health.DAMAGED;
      problems.add("server " + server + " " + damage);
    }
    return health;
  }

  private static Optional<String> fault(ServerId server, RedundancyQuery.Poll survey) {
    if (survey.faults(server, VolumeReplicaReport.Fault.DISK_FAILED) > 0) {
      return Optional.of(
          "the disk of server " + server + " has failed or hangs; its log says which");
    }
    long unopened = survey.faults(server, VolumeReplicaReport.Fault.NOT_OPENED);
    return unopened == 0
        ? Optional.empty()
        : Optional.of(
            "server %s can't open %s; its log says why"
                .formatted(server, Words.counted(unopened, "volume")));
  }

  private static void versions(List<Member> members, List<String> problems) {
    problems.addAll(PeerVersions.refusals(members));
    Map<String, List<String>> byVersion =
        members.stream()
            .collect(
                Collectors.groupingBy(
                    Member::version,
                    TreeMap::new,
                    Collectors.mapping(member -> member.id().value(), Collectors.toList())));
    if (byVersion.size() > 1) {
      problems.add(
          "the servers run different versions, which is for the time of an upgrade only: "
              + byVersion.entrySet().stream()
                  .map(entry -> entry.getKey() + " at " + String.join(", ", entry.getValue()))
                  .collect(Collectors.joining("; ")));
    }
  }

  /**
   * A failover takes only seconds, so it counts as a failure only if it must wait for ZooKeeper.
   */
  private boolean isFailing(Redundancy volume) {
    return switch (volume.state()) {
      case UNREACHABLE, WRITES_WAITING -> true;
      case FAILING_OVER -> coordination.awaySince().isPresent();
      default -> false;
    };
  }

  /** Adds the servers that hold partitions and aren't registered. */
  private void gone(
      List<Member> members,
      List<Redundancy> volumes,
      List<ServerHealthView> servers,
      List<String> problems,
      List<String> causes) {
    Map<ServerId, List<VolumeName>> gone = new TreeMap<>();
    for (Redundancy volume : volumes) {
      for (ServerId server : volume.away()) {
        gone.computeIfAbsent(server, first -> new ArrayList<>()).add(volume.volume().name());
      }
    }
    members.forEach(member -> gone.remove(member.id()));
    gone.forEach(
        (server, names) -> {
          if (MissingDisk.isPlaceholder(server)) {
            String loss = MissingDisk.inWords(server + " had the newest data");
            causes.add(loss);
            problems.add(loss + " of " + Words.listed(names));
            return;
          }
          servers.add(
              ServerHealthView.down(
                  server.value(),
                  redundancies.maintenanceUntil(server).orElse(null),
                  redundancies.isRemoved(server)));

          causes.add("server %s is down; %s".formatted(server, aboutAbsence(server)));
          problems.add(
              "server %s is down, and holds %s of %s; %s"
                  .formatted(
                      server,
                      Words.counted(redundancies.replicasAt(server), "partition"),
                      Words.listed(names),
                      aboutAbsence(server)));
        });
  }

  private String aboutAbsence(ServerId server) {
    if (redundancies.isRemoved(server)) {
      return "it is being removed, see 'sandrift operation show remove-" + server + "'";
    }
    return redundancies
        .maintenanceUntil(server)
        .map(until -> "it is in maintenance until " + until)
        .or(() -> redundancies.linkAdvice(Set.of(server)))
        .orElse("start that server");
  }

  /** Risks that may be deliberate. They don't affect the health status. */
  private List<String> notes(List<Redundancy> volumes) {
    List<String> notes = new ArrayList<>();
    List<VolumeName> single = Redundancy.names(volumes, each -> each.wanted() == 1);
    if (!single.isEmpty()) {
      notes.add(
          "one copy only, so losing a server makes data unreachable: "
              + Words.listed(single)
              + "; 'sandrift volume replicas NAME 2' adds one at another server");
    }
    List<VolumeName> sharing = Redundancy.names(volumes, each -> each.sharingAZone() > 0);
    if (!sharing.isEmpty()) {
      notes.add(
          "copies share a zone, and may fail together: "
              + Words.listed(sharing)
              + "; "
              + redundancies.zoneAdvice(
                  volumes.stream().filter(each -> each.sharingAZone() > 0).toList()));
    }
    return notes;
  }
}
