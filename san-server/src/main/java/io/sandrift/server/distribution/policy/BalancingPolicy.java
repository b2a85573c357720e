package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.view.SystemLoad;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** An allocation policy that also moves sessions that are established. */
public interface BalancingPolicy extends AllocationPolicy {

  /** Tells how to find a server's zone, which is empty for none. Until then, no server has one. */
  default void findZonesBy(Function<ServerId, String> zones) {}

  /**
   * Tells how to find the starved servers. No session is moved there, since its host would wait.
   */
  default void findStarvedBy(Predicate<ServerId> isStarved) {}

  /**
   * Examines the load once in each window, and returns the moves to make now, usually none.
   *
   * @param service the type of service whose sessions may be moved
   */
  List<SessionMove> balance(String service, SystemLoad load, Instant now);

  /**
   * Reports the outcome of a move that {@link #balance} asked for. Also called for moves that an
   * administrator or an earlier master asked for, so that the minimum residence applies to those
   * sessions too.
   *
   * @param now when the move ended
   */
  void moved(SessionMove move, boolean succeeded, Instant now);
}
