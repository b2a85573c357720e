package io.sandrift.server.mirroring.link;

import io.sandrift.server.hosting.snapshot.ChangedRanges;
import java.time.Duration;

/**
 * One of the calls of the link's version 1, with the types of its request and its answer. A later
 * release may add fields and calls, but must keep answering these.
 *
 * @param timeout how long the caller waits for the answer's next byte
 */
public record LinkCall<Q, A>(String name, Class<Q> request, Class<A> answer, Duration timeout) {

  public static final String PATH = "/v1/mirror-link/";

  /** For calls that only ask ZooKeeper. */
  private static final Duration SHORT = Duration.ofSeconds(5);

  /** Longer than the other site retries a snapshot. */
  private static final Duration LONG = Duration.ofSeconds(30);

  public static final LinkCall<Messages.Pairing, Boolean> PAIR =
      new LinkCall<>("pair", Messages.Pairing.class, Boolean.class, LONG);
  public static final LinkCall<Messages.StateRequest, Messages.State> STATE =
      new LinkCall<>("state", Messages.StateRequest.class, Messages.State.class, SHORT);
  public static final LinkCall<Messages.PointRequest, Offer> POINT =
      new LinkCall<>("point", Messages.PointRequest.class, Offer.class, LONG);
  public static final LinkCall<Messages.ChangesRequest, ChangedRanges> CHANGES =
      new LinkCall<>("changes", Messages.ChangesRequest.class, ChangedRanges.class, LONG);

  /** The answer is that of {@link Pieces}. */
  public static final LinkCall<Messages.DataRequest, byte[]> DATA =
      new LinkCall<>("data", Messages.DataRequest.class, byte[].class, LONG);

  public static final LinkCall<Messages.CheckRequest, Boolean> CHECK =
      new LinkCall<>("check", Messages.CheckRequest.class, Boolean.class, LONG);
  public static final LinkCall<Messages.HandOver, Messages.State> HAND_OVER =
      new LinkCall<>("hand-over", Messages.HandOver.class, Messages.State.class, SHORT);

  /** A little more than the longest real answer, since decoding takes many times its size. */
  int maxAnswerBytes() {
    return answer == ChangedRanges.class || answer == Messages.State.class
        ? 4 << 20
        : Pieces.MAX_BYTES + (64 << 10);
  }

  public String path() {
    return PATH + name;
  }

  public LinkCall<Q, A> within(Duration other) {
    return new LinkCall<>(name, request, answer, other);
  }
}
