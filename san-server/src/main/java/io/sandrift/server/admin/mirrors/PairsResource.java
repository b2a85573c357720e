package io.sandrift.server.admin.mirrors;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.mirroring.Mirroring;
import io.sandrift.server.mirroring.link.Endpoint;
import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.volume.api.mirrors.PairLimitsRequest;
import io.sandrift.volume.api.mirrors.PairRequest;
import io.sandrift.volume.api.mirrors.PairTokenRequest;
import io.sandrift.volume.api.mirrors.PairTokenView;
import io.sandrift.volume.api.mirrors.PairView;
import java.io.IOException;
import java.util.List;

/** Serves {@code /v1/pairs} and {@code /v1/pair-tokens}: pairs this cluster with another one. */
public final class PairsResource implements AdminResource {

  private static final String ALL = "/v1/pairs";
  private static final String ONE = ALL + "/{pair}";

  /** Knows how another site reaches and recognises this cluster. */
  @FunctionalInterface
  public interface OwnEndpoint {
    /**
     * @param addresses replace the servers' own, unless the list is empty
     */
    Endpoint at(List<String> addresses) throws IOException;
  }

  private final Mirroring mirroring;
  private final OwnEndpoint own;
  private final ZooKeeperStatus coordination;

  public PairsResource(Mirroring mirroring, OwnEndpoint own, ZooKeeperStatus coordination) {
    this.mirroring = mirroring;
    this.own = own;
    this.coordination = coordination;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .post("/v1/pair-tokens", Role.ADMIN, this::invite)
        .post(ALL, Role.ADMIN, this::pair)
        .put(ONE + "/limits", Role.ADMIN, this::limit)
        .delete(ONE, Role.ADMIN, this::unpair);
  }

  private void invite(Exchange exchange) throws IOException {
    coordination.require();
    PairTokenRequest body = exchange.optionalBody(PairTokenRequest.class);
    PairTokenView token =
        mirroring
            .pairs()
            .invite(
                own.at(body.addresses()),
                exchange.caller().name(),
                exchange.issuer(),
                body.replaces());
    exchange.secret();
    exchange.answer(token);
  }

  private void pair(Exchange exchange) throws IOException {
    coordination.require();
    PairRequest body = exchange.body(PairRequest.class);
    // An invalid limit must not use the token up.
    limits(body.limits(), Pair.Limits.NONE);
    Pair joined =
        mirroring
            .pairs()
            .join(body.name(), body.token(), body.as(), own.at(body.addresses()), body.replace());
    exchange.answer(201, limited(joined, body.limits()));
  }

  private void limit(Exchange exchange) {
    coordination.require();
    PairLimitsRequest body = exchange.body(PairLimitsRequest.class);
    if (body.isEmpty()) {
      throw new Problem(422, "say what to change: quotaBytes, bytesPerSecond");
    }
    exchange.answer(limited(mirroring.pairs().named(exchange.path("pair")), body));
  }

  private PairView limited(Pair pair, PairLimitsRequest body) {
    return mirroring.views().of(mirroring.pairs().limit(pair, before -> limits(body, before)));
  }

  private static Pair.Limits limits(PairLimitsRequest body, Pair.Limits before) {
    return new Pair.Limits(
        body.quotaBytes().orElse(before.quotaBytes()),
        body.bytesPerSecond().orElse(before.bytesPerSecond()));
  }

  private void unpair(Exchange exchange) {
    coordination.require();
    mirroring.commands().unpair(exchange.path("pair"), exchange.flag("force"));
    exchange.done();
  }
}
