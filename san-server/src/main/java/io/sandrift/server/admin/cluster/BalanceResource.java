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
import io.sandrift.volume.balance.Mode;
import java.util.Map;

/** {@code /v1/balance}: what the planner sees and does, and how much it may do. */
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
    exchange.answer(Json.MAPPER.valueToTree(balancer.status()));
  }

  private void set(Exchange exchange) {
    Mode before = table.mode();
    Mode mode;
    try {
      mode = Mode.parse(exchange.body("mode").text("mode"));
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    }
    table.set(mode);
    exchange.changed(view(before), view(mode));
    status(exchange);
  }

  private static JsonNode view(Mode mode) {
    return Json.MAPPER.valueToTree(Map.of("mode", mode));
  }
}
