package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Role;
import io.sandrift.volume.api.volumes.VolumeDefaultsView;

/**
 * Serves {@code /v1/volume-defaults}: reports the replica count and cache mode that a new volume
 * would get, which depend on the settings and the cluster.
 */
public final class VolumeDefaultsResource implements AdminResource {

  private final ReplicaAdmission admission;
  private final DefaultCacheMode cacheMode;

  public VolumeDefaultsResource(ReplicaAdmission admission, DefaultCacheMode cacheMode) {
    this.cacheMode = cacheMode;
    this.admission = admission;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.get("/v1/volume-defaults", Role.VIEWER.orPrefix(), this::show);
  }

  private void show(Exchange exchange) {
    exchange.answer(new VolumeDefaultsView(admission.byDefault(), cacheMode.setting().word()));
  }
}
