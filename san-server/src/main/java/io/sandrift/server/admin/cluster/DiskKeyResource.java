package io.sandrift.server.admin.cluster;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.volume.api.disks.DiskKeyView;
import java.util.function.Supplier;

/**
 * Serves {@code /v1/disk-key}: the progress of a rotation of the disk key. No route shows or
 * changes the key, because that needs root on each machine.
 */
public final class DiskKeyResource implements AdminResource {
  private final Supplier<DiskKeyView> status;
  private final ZooKeeperStatus zookeeper;

  public DiskKeyResource(Supplier<DiskKeyView> status, ZooKeeperStatus zookeeper) {
    this.status = status;
    this.zookeeper = zookeeper;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("diskKey", DiskKeyView.PATH)
        .get(DiskKeyView.PATH, Role.VIEWER, exchange -> exchange.answer(zookeeper.ask(status)));
  }
}
