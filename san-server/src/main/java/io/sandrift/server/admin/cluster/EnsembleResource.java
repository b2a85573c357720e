package io.sandrift.server.admin.cluster;

import io.sandrift.load.ensemble.roster.CatchUp;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.MemberStatus;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.cluster.EnsembleView;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/ensemble}: lists the machines of the ZooKeeper ensemble that Sandrift manages,
 * and removes machines that have no storage server.
 */
public final class EnsembleResource implements AdminResource {

  private static final String PATH = "/v1/ensemble";

  private final RosterZnodes znodes;
  private final DownServers servers;
  private final ZooKeeperStatus zookeeper;

  public EnsembleResource(RosterZnodes znodes, DownServers servers, ZooKeeperStatus zookeeper) {
    this.znodes = znodes;
    this.servers = servers;
    this.zookeeper = zookeeper;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("ensemble", PATH)
        .get(PATH, Role.VIEWER, exchange -> exchange.answer(view()))
        .delete(PATH + "/machines/{name}", Role.ADMIN, this::remove);
  }

  private EnsembleView view() {
    return zookeeper
        .ask(znodes::read)
        .map(this::view)
        .orElseGet(() -> new EnsembleView(false, List.of(), null, null, null));
  }

  private EnsembleView view(EnsembleState state) {
    return new EnsembleView(
        true,
        state.roster().machines().stream().map(each -> view(state, each)).toList(),
        state.spareVoters(),
        state.summary(),
        state.problem(Set.of()).orElse(null));
  }

  private EnsembleView.Machine view(EnsembleState state, Machine machine) {
    MemberStatus presence = state.running().get(machine.number());
    return new EnsembleView.Machine(
        machine.name(),
        machine.address(),
        machine.zone(),
        OpenEnum.of(role(state, machine)),
        state.runs(machine),
        machine.witness(),
        hasServer(machine),
        machine.leaving(),
        state.catchUpOf(machine).map(EnsembleResource::view).orElse(null),
        state.costOfRemoving(machine).orElse(null),
        stopCost(state, machine),
        presence == null ? null : Instant.ofEpochMilli(presence.certificateEndMillis()));
  }

  private static EnsembleView.CatchUp view(CatchUp progress) {
    return new EnsembleView.CatchUp(
        progress.percent(), progress.sentBytes(), progress.totalBytes(), progress.isStalled());
  }

  private static EnsembleView.Role role(EnsembleState state, Machine machine) {
    if (state.leads(machine)) {
      return EnsembleView.Role.LEADER;
    }
    return state.votes(machine) ? EnsembleView.Role.VOTER : EnsembleView.Role.OBSERVER;
  }

  private static @Nullable String stopCost(EnsembleState state, Machine machine) {
    return state.votes(machine) && state.runs(machine) && state.spareVoters() == 0
        ? "ZooKeeper needs machine %s: while that is off, logins, failovers and changes wait"
            .formatted(machine.name())
        : null;
  }

  private boolean hasServer(Machine machine) {
    return !machine.witness() && servers.isKnown(new ServerId(machine.name()));
  }

  private void remove(Exchange exchange) {
    String name = exchange.path("name");
    Machine machine =
        zookeeper
            .ask(znodes::read)
            .flatMap(state -> state.roster().named(name))
            .orElseThrow(
                () ->
                    new Problem(
                        404,
                        "there is no machine '"
                            + name
                            + "'; 'sandrift cluster members' lists them"));
    if (hasServer(machine)) {
      throw new Problem(
          409,
          "machine %s has a server; 'sandrift server remove %s' removes both"
              .formatted(name, name));
    }
    zookeeper.ask(() -> znodes.update(roster -> roster.withLeaving(machine.number(), true)));
    exchange.done();
  }
}
