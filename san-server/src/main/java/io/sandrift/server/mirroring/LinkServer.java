package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.link.LinkCall;
import io.sandrift.server.mirroring.link.LinkCodec;
import io.sandrift.server.mirroring.link.Messages;
import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.ReadinessCheck;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.transfer.PointSource;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Answers the calls of other sites. The admin API has authenticated them. Safe for all threads;
 * blocks.
 */
public final class LinkServer {

  private record Route<Q, A>(LinkCall<Q, A> call, BiFunction<Pair, Q, A> handler) {

    byte[] answer(Pair pair, byte[] request) {
      return LinkCodec.encodeAnswer(handler.apply(pair, LinkCodec.decodeRequest(call, request)));
    }
  }

  private final Site site;
  private final MirrorRecords records;
  private final Pairs pairs;
  private final List<Route<?, ?>> routes;
  private final LongAdder sentBytes = new LongAdder();

  LinkServer(Site site, MirrorRecords records, Pairs pairs, PointSource source, RoleChanges roles) {
    this.site = site;
    this.records = records;
    this.pairs = pairs;
    this.routes =
        List.of(
            new Route<>(LinkCall.STATE, this::state),
            new Route<>(LinkCall.POINT, source::offer),
            new Route<>(LinkCall.CHANGES, source::changes),
            new Route<>(LinkCall.DATA, source::data),
            new Route<>(LinkCall.CHECK, source::isIntact),
            new Route<>(LinkCall.HAND_OVER, roles::handOver));
  }

  /** The calls that a paired site may make. */
  public List<LinkCall<?, ?>> calls() {
    return routes.stream().<LinkCall<?, ?>>map(Route::call).toList();
  }

  public byte[] answer(LinkCall<?, ?> call, Pair pair, byte[] request) {
    byte[] answer =
        routes.stream()
            .filter(route -> route.call().equals(call))
            .findAny()
            .orElseThrow()
            .answer(pair, request);
    sentBytes.add(answer.length);
    return answer;
  }

  /**
   * Answers {@link LinkCall#PAIR}.
   *
   * @param isLocal whether the caller is on this machine. No other may send this site to a port of
   *     its own
   */
  public byte[] pair(String secret, byte[] request, boolean isLocal) {
    Messages.Pairing pairing = LinkCodec.decodeRequest(LinkCall.PAIR, request);
    if (!isLocal && pairing.endpoint().hasPlainAddress()) {
      throw MirrorException.invalid(
          "site '%s' can't be reached, since its admin API listens only on its own machine; set admin.address and TLS there",
          pairing.sender());
    }
    pairs.accept(secret, pairing);
    return LinkCodec.encodeAnswer(true);
  }

  private Messages.State state(Pair pair, Messages.StateRequest request) {
    // A server that is cut off from ZooKeeper must not answer from its cache.
    site.catchUp();
    Messages.Addresses told = request.addresses();
    if (told != null) {
      pairs.noteRequest(pair, told);
    }
    ReadinessCheck check = new ReadinessCheck(site, records, pair.localName());
    String id = request.mirror();
    Stream<Mirror> mirrors = id == null ? records.cached().stream() : records.read(id).stream();
    return new Messages.State(
        mirrors
            .filter(mirror -> mirror.pair().equals(pair.name()))
            .map(mirror -> mirror.report(check.of(mirror)))
            .toList(),
        told == null ? null : pairs.addressesFor(pair));
  }

  /** What this server has sent to other sites, as it crossed the link. */
  public long sentBytes() {
    return sentBytes.sum();
  }
}
