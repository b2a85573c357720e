package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.ListRequest;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.DistributionCalls;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.DistributionException;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.cluster.AddressUsersView;
import io.sandrift.volume.api.cluster.MaintenanceRequest;
import io.sandrift.volume.api.cluster.ServerList;
import io.sandrift.volume.api.cluster.ServerRemovalRequest;
import io.sandrift.volume.api.cluster.ServerView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.redundancy.Redundancy;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/servers}: lists the cluster's servers, and drains them, puts them into
 * maintenance or removes them.
 */
public final class ServersResource implements AdminResource {

  private static final Duration MAX_MAINTENANCE = Duration.ofDays(7);

  private final Distribution distribution;
  private final ServerStatus status;
  private final ServerRemoval removal;
  private final DownServers gone;
  private final RedundancyQuery redundancies;
  private final Function<ServerId, AddressUsers> addressUsers;

  public ServersResource(
      Distribution distribution,
      ServerStatus status,
      ServerRemoval removal,
      DownServers gone,
      RedundancyQuery redundancies,
      Function<ServerId, AddressUsers> addressUsers) {
    this.addressUsers = addressUsers;
    this.gone = Objects.requireNonNull(gone);
    this.redundancies = Objects.requireNonNull(redundancies);
    this.distribution = Objects.requireNonNull(distribution);
    this.status = Objects.requireNonNull(status);
    this.removal = Objects.requireNonNull(removal);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("servers", "/v1/servers")
        .get("/v1/servers", Role.VIEWER, this::list)
        .get("/v1/servers/{id}", Role.VIEWER, this::show)
        .get("/v1/servers/{id}/address-users", Role.VIEWER, this::addressUsers)
        .post("/v1/servers/{id}/drain", Role.OPERATOR, exchange -> drain(exchange, true))
        .post("/v1/servers/{id}/undrain", Role.OPERATOR, exchange -> drain(exchange, false))
        .put("/v1/servers/{id}/maintenance", Role.OPERATOR, this::beginMaintenance)
        .delete("/v1/servers/{id}/maintenance", Role.OPERATOR, this::endMaintenance)
        .post("/v1/servers/{id}/remove", Role.OPERATOR, this::remove);
  }

  private void list(Exchange exchange) {
    Map<ServerId, Integer> sessions = DistributionCalls.answerTo(distribution.lists().counts());
    List<ServerView> servers = new ArrayList<>();
    status.members().forEach(member -> servers.add(view(member, sessions)));
    distribution.maintenance().ends().keySet().stream()
        .filter(gone::isGone)
        .forEach(server -> servers.add(goneView(server)));
    exchange.answer(new ServerList(servers));
  }

  private void show(Exchange exchange) {
    String id = exchange.path("id");
    ServerId server =
        distribution.maintenance().ends().keySet().stream()
            .filter(each -> each.value().equals(id))
            .findAny()
            .orElseGet(() -> member(exchange).id());
    exchange.answer(confirmedView(server, ListRequest.maxNames(exchange)));
  }

  private void drain(Exchange exchange, boolean drains) {
    int mostNames = ListRequest.maxNames(exchange);
    ServerId server = drains ? member(exchange).id() : known(exchange);
    try {
      if (drains) {
        distribution.drain(server, exchange.caller().name());
      } else {
        distribution.undrain(server);
      }
    } catch (DistributionException e) {
      throw new Problem(503, String.valueOf(e.getMessage()));
    }
    if (drains) {
      exchange.accepted(DrainOperations.id(server), confirmedView(server, mostNames));
    } else {
      exchange.answer(view(server, mostNames));
    }
  }

  private void beginMaintenance(Exchange exchange) {
    int mostNames = ListRequest.maxNames(exchange);
    ServerId server = known(exchange);
    MaintenanceRequest body = exchange.body(MaintenanceRequest.class);
    long seconds = body.seconds();
    if (seconds < 1 || seconds > MAX_MAINTENANCE.toSeconds()) {
      throw new Problem(
          422,
          "a maintenance lasts from 1 s to %d days, not %d s; for longer, remove the server"
              .formatted(MAX_MAINTENANCE.toDays(), seconds));
    }
    if (!body.force()) {
      requireSpare(server);
    }
    Instant until = distribution.maintenance().endAfter(seconds);
    try {
      if (!distribution.maintenance().begin(server, until, exchange.caller().name())) {
        throw new Problem(
            409,
            "%s is being removed; 'sandrift server undrain %s' keeps it".formatted(server, server));
      }
    } catch (DistributionException e) {
      throw new Problem(503, String.valueOf(e.getMessage()));
    }
    exchange.answer(confirmedView(server, mostNames));
  }

  /**
   * Refuses maintenance if stopping this server, in addition to those already in maintenance, would
   * block I/O to a volume.
   */
  private void requireSpare(ServerId server) {
    Set<ServerId> others = distribution.maintenance().ends().keySet();
    if (others.isEmpty() || others.contains(server) || gone.isGone(server)) {
      return;
    }
    redundancies.catchUp();
    List<VolumeName> hit =
        Redundancy.names(
            redundancies.all(),
            each ->
                each.needsBeside(server, others)
                    || (each.lossOf(server) != Redundancy.Loss.TOLERATED
                        && each.away().stream().anyMatch(others::contains)));
    if (!hit.isEmpty()) {
      throw new Problem(
          409,
          "the maintenance of %s has begun, and with %s stopped too, hosts would wait for %s; end that maintenance first, or repeat with --force"
              .formatted(Words.listed(others), server, Words.listed(hit)));
    }
  }

  private void endMaintenance(Exchange exchange) {
    int mostNames = ListRequest.maxNames(exchange);
    ServerId server = known(exchange);
    try {
      distribution.maintenance().end(server);
    } catch (DistributionException e) {
      throw new Problem(503, String.valueOf(e.getMessage()));
    }
    exchange.answer(view(server, mostNames));
  }

  private void remove(Exchange exchange) {
    int mostNames = ListRequest.maxNames(exchange);
    ServerId server = known(exchange);
    long rate = exchange.body(ServerRemovalRequest.class).bytesPerSecond();
    String operation = removal.begin(server, rate, exchange.caller().name());
    exchange.accepted(operation, view(server, mostNames));
  }

  private void addressUsers(Exchange exchange) {
    AddressUsers users = addressUsers.apply(known(exchange));
    exchange.answer(new AddressUsersView(users.warnings(), users.notes()));
  }

  static String path(ServerId server) {
    return "/v1/servers/" + server;
  }

  private Member member(Exchange exchange) {
    String id = exchange.path("id");
    return status.members().stream()
        .filter(member -> member.id().value().equals(id))
        .findFirst()
        .orElseThrow(() -> gone.holdsCopies(id) ? notRunning(id) : missing(id));
  }

  /** The server that the path names, whether it runs or not. */
  private ServerId known(Exchange exchange) {
    ServerId server;
    try {
      server = new ServerId(exchange.path("id"));
    } catch (IllegalArgumentException e) {
      throw missing(exchange.path("id"));
    }
    if (gone.isGone(server) && !gone.isKnown(server)) {
      throw missing(server.value());
    }
    return server;
  }

  private static Problem notRunning(String id) {
    return new Problem(
        404,
        "server '%s' isn't running; start it, or declare it lost with 'sandrift server remove %s'"
            .formatted(id, id));
  }

  private static Problem missing(String id) {
    return new Problem(404, "there is no server '" + id + "'");
  }

  /**
   * Describes a server from partition maps that are confirmed to be current, because callers use
   * the answer to decide whether to stop it.
   */
  private ServerView confirmedView(ServerId server, int mostNames) {
    RedundancyQuery.Poll survey = redundancies.poll();
    Optional<String> staleReason = survey.staleReason();
    if (staleReason.isPresent()) {
      throw new Problem(
          503,
          "zookeeper-away",
          "it isn't known which volumes depend on %s: %s".formatted(server, staleReason.get()));
    }
    return view(server, survey, mostNames);
  }

  private ServerView view(ServerId server, int mostNames) {
    redundancies.catchUp();
    return view(server, redundancies.poll(), mostNames);
  }

  /** One server, with the volumes that would suffer from its stop. */
  private ServerView view(ServerId server, RedundancyQuery.Poll survey, int mostNames) {
    Optional<Member> member =
        status.members().stream().filter(each -> each.id().equals(server)).findFirst();
    if (member.isEmpty()) {
      return goneView(server);
    }
    ServerView view = view(member.get(), DistributionCalls.answerTo(distribution.lists().counts()));
    List<Redundancy> volumes = survey.all();
    Map<Redundancy.Loss, List<VolumeName>> losses =
        volumes.stream()
            .collect(
                Collectors.groupingBy(
                    each -> each.lossOf(server),
                    Collectors.mapping(each -> each.volume().name(), Collectors.toList())));
    List<VolumeName> lost = losses.getOrDefault(Redundancy.Loss.DATA_UNREACHABLE, List.of());
    List<VolumeName> waiting = losses.getOrDefault(Redundancy.Loss.WRITES_WAIT, List.of());

    Set<ServerId> drained =
        gone.running().stream()
            .filter(each -> !each.equals(server) && distribution.isDraining(each))
            .collect(Collectors.toSet());
    List<VolumeName> shared = Redundancy.names(volumes, each -> each.needsBeside(server, drained));
    String jointStopCost =
        shared.isEmpty()
            ? null
            : "if %s stops together with the drained %s, hosts wait for %s"
                .formatted(server, Words.listed(drained), Words.listed(shared));
    return view.with(
        new ServerView.StopImpact(
            lost.size(),
            names(lost, mostNames),
            waiting.size(),
            names(waiting, mostNames),
            jointStopCost,
            view.sessions() == 0 ? null : DrainOperations.unmovableSessions(distribution, server)));
  }

  private static List<String> names(List<VolumeName> volumes, int maxNames) {
    return volumes.stream().limit(maxNames).map(VolumeName::value).toList();
  }

  private ServerView goneView(ServerId server) {
    return ServerView.down(
        server.value(),
        distribution.isDraining(server),
        redundancies.maintenanceUntil(server).orElse(null));
  }

  private ServerView view(Member member, Map<ServerId, Integer> sessions) {
    ServerId id = member.id();
    ServerLoad load = distribution.load().find(id);
    ServerView.Balancing balancing =
        new ServerView.Balancing(
            load == null ? 0 : load.pressure().value(),
            distribution.master().map(master -> master.getKey().equals(id)).orElse(false),
            member.services().stream().sorted().toList());
    return new ServerView(
        id.value(),
        member.portals(),
        member.admin(),
        OpenEnum.of(state(load)),
        distribution.isDraining(id),
        sessions.getOrDefault(id, 0),
        balancing,
        redundancies.maintenanceUntil(id).orElse(null),
        null);
  }

  private static ServerView.State state(@Nullable ServerLoad load) {
    if (load == null) {
      return ServerView.State.STARTING;
    }
    return switch (load.liveness()) {
      case ALIVE -> ServerView.State.ALIVE;
      case SUSPECT -> ServerView.State.SUSPECT;
      case DEAD -> ServerView.State.DEAD;
    };
  }
}
