package io.sandrift.server.mirroring.link;

import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.MirrorRules;
import io.sandrift.server.mirroring.state.Names;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The requests and small answers of the {@link LinkCall}s. Each refuses invalid values. */
public final class Messages {

  /** Far more than any mirror reaches. It leaves this site epochs above any that it is told. */
  private static final long MAX_EPOCH = 1L << 52;

  private Messages() {}

  /** The sender makes both secrets, so that a site is paired by one message. */
  public record Pairing(
      String sender,
      String receiver,
      Endpoint endpoint,
      String sendersSecret,
      String receiversSecret) {

    public Pairing {
      Names.requireName("site name", sender);
      Names.requireName("site name", receiver);
      if (sender.equals(receiver)) {
        throw MirrorException.invalid(
            "both sites are called '%s'; give them different names", sender);
      }
      Objects.requireNonNull(endpoint, "endpoint");
      Pair.requireSecret(sendersSecret);
      Pair.requireSecret(receiversSecret);
    }

    @Override
    public String toString() {
      return "the pairing of " + sender + " with " + receiver;
    }
  }

  /**
   * @param mirror the id of the only mirror that is wanted, which is then read anew; null for all
   * @param addresses null unless this is the regular poll
   */
  public record StateRequest(@Nullable String mirror, @Nullable Addresses addresses) {
    public StateRequest(@Nullable String mirror) {
      this(mirror, null);
    }

    public StateRequest {
      if (mirror != null) {
        Names.requireMirrorId(mirror);
      }
    }
  }

  /**
   * What two sites tell each other at each poll, so that a pair outlasts its servers.
   *
   * @param own the URLs of the sender's shared addresses and running servers
   * @param stored the URLs at which the sender calls the receiver
   */
  public record Addresses(List<String> own, List<String> stored) {
    /** Leaves invalid URLs out, since a refusal would stop the mirrors. */
    public Addresses {
      own = Endpoint.validAmong(own);
      stored = Endpoint.validAmong(stored);
    }
  }

  /**
   * A site's mirrors with the caller.
   *
   * @param addresses null unless the request had some
   */
  public record State(List<MirrorReport> mirrors, @Nullable Addresses addresses) {
    public State(List<MirrorReport> mirrors) {
      this(mirrors, null);
    }

    public State {
      mirrors = List.copyOf(mirrors);
      if (mirrors.size() > Mirror.MAX_MIRRORS
          || mirrors.stream().anyMatch(report -> report.site().epoch() > MAX_EPOCH)) {
        throw new IllegalArgumentException("it has too many mirrors, or too high an epoch");
      }
    }

    public Optional<MirrorReport> of(String id) {
      return mirrors.stream().filter(report -> report.id().equals(id)).findAny();
    }
  }

  /**
   * Step 1 of a round: the standby asks for its next point.
   *
   * @param points those that it has
   * @param beingCopied the point whose transfer it would continue; else empty
   * @param needsNew whether only a point that is taken now will do
   */
  public record PointRequest(
      String mirror, long epoch, List<String> points, String beingCopied, boolean needsNew) {

    public PointRequest {
      Names.requireMirrorId(mirror);
      points = List.copyOf(points);
      Objects.requireNonNull(beingCopied, "beingCopied");
    }
  }

  /** Names one volume's snapshot in a point. */
  public record Source(String mirror, String point, VolumeId key) {

    public Source {
      Names.requireMirrorId(mirror);
      Objects.requireNonNull(point, "point");
      Objects.requireNonNull(key, "key");
    }
  }

  /**
   * Step 2: a page of the ranges that have changed.
   *
   * @param base empty for all ranges that have data
   */
  public record ChangesRequest(Source source, String base, long offset) {

    public ChangesRequest {
      Objects.requireNonNull(source, "source");
      Objects.requireNonNull(base, "base");
      if (offset < 0) {
        throw new IllegalArgumentException("the offset is negative");
      }
    }
  }

  /** Step 3: the content of some ranges. */
  public record DataRequest(Source source, List<Pieces.Piece> pieces) {

    public DataRequest {
      Objects.requireNonNull(source, "source");
      pieces = List.copyOf(pieces);
      if (pieces.size() > Pieces.MAX_COUNT || Pieces.bytes(pieces) > Pieces.MAX_BYTES) {
        throw new IllegalArgumentException("too much is asked for");
      }
    }
  }

  /**
   * Step 4: whether the points that were read are still intact.
   *
   * @param incremental the volumes for which the base was used
   */
  public record CheckRequest(String mirror, String point, String base, List<VolumeId> incremental) {

    public CheckRequest {
      Names.requireMirrorId(mirror);
      Objects.requireNonNull(point, "point");
      Objects.requireNonNull(base, "base");
      incremental = List.copyOf(incremental);
    }
  }

  /** The standby asks for the active role; see {@link MirrorRules#handOver}. */
  public record HandOver(String mirror, long epoch, String point) {

    public HandOver {
      Names.requireMirrorId(mirror);
      Objects.requireNonNull(point, "point");
    }
  }
}
