package io.sandrift.server.admin.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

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

  private ObjectNode view() {
    Optional<EnsembleState> found = zookeeper.ask(znodes::read);
    ObjectNode view = JsonNodeFactory.instance.objectNode().put("managed", found.isPresent());
    ArrayNode machines = view.putArray("machines");
    found.ifPresent(
        state -> {
          view.put("spareVoters", state.spareVoters()).put("summary", state.summary());
          state.problem(Set.of()).ifPresent(words -> view.put("problem", words));
          state.roster().machines().forEach(each -> describe(state, each, machines.addObject()));
        });
    return view;
  }

  private void describe(EnsembleState state, Machine machine, ObjectNode view) {
    view.put("name", machine.name())
        .put("address", machine.address())
        .put("zone", machine.zone())
        .put("role", state.leads(machine) ? "leader" : state.votes(machine) ? "voter" : "observer")
        .put("running", state.runs(machine))
        .put("witness", machine.witness())
        .put("hasServer", hasServer(machine))
        .put("leaving", machine.leaving());
    state
        .catchUpOf(machine)
        .ifPresent(
            progress ->
                view.putObject("catchUp")
                    .put("percent", progress.percent())
                    .put("sentBytes", progress.sentBytes())
                    .put("totalBytes", progress.totalBytes())
                    .put("stalled", progress.isStalled()));
    state.costOfRemoving(machine).ifPresent(cost -> view.put("removalCost", cost));
    if (state.votes(machine) && state.runs(machine) && state.spareVoters() == 0) {
      view.put(
          "stopCost",
          "ZooKeeper needs machine %s: while that is off, logins, failovers and changes wait"
              .formatted(machine.name()));
    }
    MemberStatus presence = state.running().get(machine.number());
    if (presence != null) {
      view.put("certificateEnd", Instant.ofEpochMilli(presence.certificateEndMillis()).toString());
    }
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
