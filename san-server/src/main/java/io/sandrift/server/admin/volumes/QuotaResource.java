package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.Scope;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.monitoring.trend.Capacity;
import io.sandrift.volume.api.volumes.QuotaView;
import io.sandrift.volume.placement.FreeSpaceByClass;
import java.util.LinkedHashMap;
import java.util.Map;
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
    Scope scope = exchange.caller().scope();
    exchange.answer(
        new QuotaView(
            isFull ? 0 : free,
            isFull,
            exchange.flag("classes") ? freeBytesByClass() : null,
            clusterId.get().map(UUID::toString).orElse(null),
            scope == null
                ? null
                : new QuotaView.Bound(
                    scope.prefix(), scope.quotaBytes(), quotas.usedBytes(scope))));
  }

  private Map<String, Long> freeBytesByClass() {
    Map<String, Long> byClass = new LinkedHashMap<>();
    FreeSpaceByClass space = classes.get();
    for (String name : space.classes()) {
      byClass.put(name, space.freeIn(name).values().stream().mapToLong(Long::longValue).sum());
    }
    return byClass;
  }
}
