package io.sandrift.server.admin.mirrors;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.RouteRule;
import io.sandrift.server.admin.http.ValidTokens;
import io.sandrift.server.mirroring.LinkServer;
import io.sandrift.server.mirroring.Mirroring;
import io.sandrift.server.mirroring.link.LinkCall;
import io.sandrift.server.mirroring.link.LinkCodec;
import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.lineage.LineageException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Serves {@code /v1/mirror-link}, the protocol between two sites. Only a pair's secret opens these
 * routes, and it opens no others. They are no part of the users' API.
 */
public final class LinkResource implements AdminResource {

  private final Pairs pairs;
  private final LinkServer server;
  private final ValidTokens issuers;

  public LinkResource(Mirroring mirroring, ValidTokens issuers) {
    this.issuers = issuers;
    this.pairs = mirroring.pairs();
    this.server = mirroring.link();
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.internal(
        LinkCall.PAIR.path(),
        rule(
            secret ->
                pairs.inviter(secret, issuers::hasEnded).map(user -> "site invited by " + user)),
        true,
        exchange ->
            answer(exchange, request -> server.pair(exchange.token(), request, isLocal(exchange))));
    RouteRule paired = rule(secret -> pairs.ofSecret(secret).map(pair -> "site " + pair.name()));
    for (LinkCall<?, ?> call : server.calls()) {
      routes.internal(
          call.path(),
          paired,
          call.equals(LinkCall.HAND_OVER),
          exchange ->
              answer(
                  exchange,
                  request ->
                      server.answer(
                          call,
                          pairs.ofSecret(exchange.token()).orElseThrow(LinkResource::notASite),
                          request)));
    }
  }

  private static RouteRule rule(Function<String, Optional<String>> sites) {
    return Role.ADMIN.orHost(
        new RouteRule.Hosts() {
          @Override
          public Optional<String> identify(Map<String, String> path, String token) {
            return sites.apply(token);
          }

          @Override
          public String prefix() {
            return Pair.SECRET_PREFIX;
          }
        });
  }

  private static void answer(Exchange exchange, UnaryOperator<byte[]> handler) {
    if (!exchange.caller().isHost()) {
      throw notASite();
    }
    if (!exchange.context().req().isSecure() && !isLocal(exchange)) {
      throw new Problem(
          403, "mirror-refused", "the link needs TLS; set admin.tls.certificate and admin.tls.key");
    }
    byte[] request = exchange.bytes();
    byte[] answer = handle(handler, request);
    exchange.context().header(LinkCodec.CHECKSUM_HEADER, LinkCodec.checksum(request, answer));
    exchange.context().contentType("application/octet-stream").result(answer);
  }

  /** The other site shows these refusals, and doesn't take them for a failure of the link. */
  private static byte[] handle(UnaryOperator<byte[]> handler, byte[] request) {
    try {
      return handler.apply(request);
    } catch (LineageException e) {
      boolean isLasting = e.reason() == LineageException.Reason.REFUSED;
      throw new MirrorException(
          isLasting ? MirrorException.Reason.REFUSED : MirrorException.Reason.UNAVAILABLE,
          String.valueOf(e.getMessage()),
          e);
    } catch (VolumeRefusedException e) {
      throw new MirrorException(MirrorException.Reason.REFUSED, String.valueOf(e.getMessage()), e);
    }
  }

  private static boolean isLocal(Exchange exchange) {
    return exchange.caller().address().matches("127\\.[0-9.]+|\\[?(0:0:0:0:0:0:0|:):1]?");
  }

  private static Problem notASite() {
    return new Problem(403, "only a paired site may call this; see 'sandrift mirror --help'");
  }
}
