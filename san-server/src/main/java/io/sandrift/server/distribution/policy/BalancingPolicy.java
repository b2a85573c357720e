package io.sandrift.server.distribution.policy;

import io.sandrift.load.view.SystemLoad;
import java.time.Instant;
import java.util.List;

/** A distribution policy that also moves established sessions between servers. */
public interface BalancingPolicy extends AllocationPolicy {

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
