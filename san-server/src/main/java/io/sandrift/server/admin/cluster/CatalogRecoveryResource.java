package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.recovery.rebuild.CatalogRecovery;
import io.sandrift.server.recovery.rebuild.RecoveryPreview;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.cluster.CatalogRecoveryRequest;
import io.sandrift.volume.api.cluster.CatalogRecoveryView;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Serves {@code /v1/cluster/recovery}: previews or runs a rebuild of the catalog in ZooKeeper from
 * the copies that the servers have saved on their disks.
 */
public final class CatalogRecoveryResource implements AdminResource {
  private static final String PATH = "/v1/cluster/recovery";

  private final CatalogRecovery recovery;

  public CatalogRecoveryResource(CatalogRecovery recovery) {
    this.recovery = recovery;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.get(PATH, Role.VIEWER, this::preview).post(PATH, Role.ADMIN, this::recover);
  }

  private void preview(Exchange exchange) {
    List<String> off =
        exchange.parameter("isOff").map(list -> List.of(list.split(",", -1))).orElse(List.of());
    exchange.answer(view(recovery.preview(servers(off))));
  }

  private void recover(Exchange exchange) {
    CatalogRecoveryRequest body = exchange.body(CatalogRecoveryRequest.class);
    boolean acceptsLoss = body.acceptLoss();
    RecoveryPreview done =
        recovery.recover(
            servers(body.isOff()),
            outlook -> {
              outlook.atRisk().forEach(volume -> exchange.concerns(volume.value()));
              if (!outlook.obstacle().isEmpty()) {
                throw new Problem(409, "recovery-refused", outlook.obstacle());
              }
              if (!acceptsLoss && !outlook.atRisk().isEmpty()) {
                throw new Problem(
                    409,
                    "recovery-refused",
                    Words.listed(outlook.atRisk())
                        + " may lose data; to continue, repeat with --accept-loss, or send acceptLoss: true");
              }
            });
    exchange.answer(view(done));
  }

  private static CatalogRecoveryView view(RecoveryPreview outlook) {
    return new CatalogRecoveryView(
        word(outlook.state()),
        outlook.reason().isEmpty() ? null : outlook.reason(),
        outlook.obstacle().isEmpty() ? null : outlook.obstacle(),
        !outlook.atRisk().isEmpty(),
        outlook.servers().entrySet().stream()
            .map(
                each ->
                    new CatalogRecoveryView.Server(each.getKey().value(), word(each.getValue())))
            .toList(),
        outlook.volumes().entrySet().stream()
            .map(
                each ->
                    new CatalogRecoveryView.Volume(each.getKey().value(), word(each.getValue())))
            .toList());
  }

  /** The API's value of the same name. */
  private static <E extends Enum<E>> OpenEnum<E> word(Enum<?> state) {
    return new OpenEnum<>(state.name().toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  private static Set<ServerId> servers(List<String> names) {
    return names.stream().map(RequestBody::serverId).collect(Collectors.toSet());
  }
}
