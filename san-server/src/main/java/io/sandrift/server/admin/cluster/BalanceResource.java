package io.sandrift.server.admin.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.balance.BalanceTable;
import io.sandrift.server.balance.DataBalancer;
import io.sandrift.volume.api.balance.BalanceRequest;
import io.sandrift.volume.api.balance.BalanceView;
import io.sandrift.volume.balance.BalanceMode;
import java.util.Map;

/**
 * Serves {@code /v1/balance}: shows the status of the planner, which moves data between servers and
 * disks automatically, and sets the mode that limits what it may do.
 */
public final class BalanceResource implements AdminResource {
  private static final String PATH = "/v1/balance";

  private final DataBalancer balancer;
  private final BalanceTable table;

  public BalanceResource(DataBalancer balancer, BalanceTable table) {
    this.balancer = balancer;
    this.table = table;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("balance", PATH)
        .get(PATH, Role.VIEWER, this::status)
        .put(PATH, Role.OPERATOR, this::set);
  }

  private void status(Exchange exchange) {
    exchange.answer(new BalanceView(balancer.status(), table.state().allowsAside()));
  }

  private void set(Exchange exchange) {
    JsonNode before = view(table.mode(), table.state().allowsAside());
    BalanceRequest body = exchange.body(BalanceRequest.class);
    BalanceMode mode = Problem.checked(422, () -> BalanceMode.parse(body.mode()));
    boolean allowsAside = body.allowAside();
    if (allowsAside && mode != BalanceMode.FULL) {
      throw new Problem(
          422, "mode " + mode + " sets no copies aside; choose full, or leave out --allow-aside");
    }
    table.set(mode, allowsAside);
    exchange.changed(before, view(mode, allowsAside));
    status(exchange);
  }

  private static JsonNode view(BalanceMode mode, boolean allowsAside) {
    return Json.MAPPER.valueToTree(Map.of("mode", mode, "allowAside", allowsAside));
  }
}
