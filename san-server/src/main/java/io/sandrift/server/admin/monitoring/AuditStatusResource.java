package io.sandrift.server.admin.monitoring;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.AuditStatusQuery;
import io.sandrift.server.monitoring.audit.forward.AuditCopySetting;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.audit.AuditCopyRequest;
import io.sandrift.volume.api.audit.AuditCopySettingView;

/**
 * Serves {@code /v1/audit/status} and {@code /v1/audit/copy}: shows how far the audit logs are
 * forwarded and copied, and turns their second copy on or off.
 */
public final class AuditStatusResource implements AdminResource {
  private final AuditStatusQuery status;
  private final AuditCopySetting copy;
  private final ZooKeeperStatus zookeeper;

  public AuditStatusResource(
      AuditStatusQuery status, AuditCopySetting copy, ZooKeeperStatus zookeeper) {
    this.status = status;
    this.copy = copy;
    this.zookeeper = zookeeper;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .get("/v1/audit/status", Role.VIEWER, exchange -> exchange.answer(status.ofCluster()))
        .put("/v1/audit/copy", Role.ADMIN, this::setCopy);
  }

  private void setCopy(Exchange exchange) {
    AuditCopyRequest body = exchange.body(AuditCopyRequest.class);
    if (body.enabled() == null) {
      throw new Problem(422, "field 'enabled' is missing; give true or false");
    }
    AuditCopySettingView wanted = new AuditCopySettingView(body.enabled());
    zookeeper.require();
    AuditCopySettingView before = new AuditCopySettingView(copy.isEnabled());
    copy.set(wanted.enabled());
    exchange.changed(AnswerJson.write(before), AnswerJson.write(wanted));
    exchange.answer(wanted);
  }
}
