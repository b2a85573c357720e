package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.Scope;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.monitoring.trend.Capacity;
import io.sandrift.volume.placement.FreeSpaceByClass;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Serves {@code /v1/quota}: reports the cluster's id and free space, and the caller's quota. That
 * is all that a storage driver, such as the CSI driver, needs to know about the cluster as a whole.
 */
public final class QuotaResource implements AdminResource {

  private final Quotas quotas;
  private final Capacity capacity;
  private final Supplier<FreeSpaceByClass> classes;
  private final Supplier<Optional<UUID>> clusterId;
  private final ZooKeeperStatus coordination;

  public QuotaResource(
      Quotas quotas,
      Capacity capacity,
      Supplier<FreeSpaceByClass> classes,
      Supplier<Optional<UUID>> clusterId,
      ZooKeeperStatus coordination) {
    this.quotas = quotas;
    this.capacity = capacity;
    this.classes = classes;
    this.clusterId = clusterId;
    this.coordination = coordination;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.link("quota", "/v1/quota").get("/v1/quota", Role.VIEWER.orPrefix(), this::show);
  }

  private void show(Exchange exchange) {
    coordination.require();
    long free = capacity.freeBytes();
    boolean isFull = capacity.isFull();
    ObjectNode answer =
        Json.MAPPER.createObjectNode().put("freeBytes", isFull ? 0 : free).put("full", isFull);
    if (exchange.flag("classes")) {
      ObjectNode byClass = answer.putObject("freeBytesByClass");
      FreeSpaceByClass space = classes.get();
      for (String name : space.classes()) {
        byClass.put(name, space.freeIn(name).values().stream().mapToLong(Long::longValue).sum());
      }
    }
    clusterId.get().ifPresent(id -> answer.put("clusterId", id.toString()));
    Scope scope = exchange.caller().scope();
    if (scope != null) {
      answer
          .put("prefix", scope.prefix())
          .put("quotaBytes", scope.quotaBytes())
          .put("usedBytes", quotas.usedBytes(scope));
    }
    exchange.answer(answer);
  }
}
