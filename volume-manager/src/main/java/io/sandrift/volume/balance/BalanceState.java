package io.sandrift.volume.balance;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What outlasts a master. It is stored as JSON.
 *
 * @param mode null until an administrator or a new cluster sets one
 * @param decisions the latest, the newest first
 */
public record BalanceState(@Nullable Mode mode, List<SlowPart> slow, List<Decision> decisions) {

  public static final BalanceState EMPTY = new BalanceState(null, List.of(), List.of());

  /**
   * @param standing NORMAL while the planner only advises
   * @param speed that its test found
   * @param holdSeconds for how long it counts as slow at least
   */
  public record SlowPart(
      Part part, Standing standing, String reason, Instant since, double speed, int holdSeconds) {

    /** What is wrong, what has been done, and what to do. */
    public String inWords() {
      String done =
          switch (standing) {
            case NORMAL -> "'sandrift balance set full' would spare hosts the wait";
            case AVOIDED -> "other copies answer its reads";
            case ASIDE -> "its copies are set aside, and rebuilt elsewhere";
          };
      String advice =
          part.namesADisk() ? "check or replace it" : "check its network and its machine";
      return "%s is slow: %s; %s; %s".formatted(part.inWords(), reason, done, advice);
    }

    SlowPart as(Standing other) {
      return new SlowPart(part, other, reason, since, speed, holdSeconds);
    }
  }

  public BalanceState {
    slow = List.copyOf(slow);
    decisions = List.copyOf(decisions);
  }

  /** Also ends the standings that the mode doesn't allow, so that this needs no master. */
  public BalanceState with(Mode other) {
    List<SlowPart> kept =
        switch (other) {
          case OFF -> List.of();
          case ADVISE -> slow.stream().map(part -> part.as(Standing.NORMAL)).toList();
          case ROLES -> slow.stream().map(part -> part.as(Standing.AVOIDED)).toList();
          case FULL -> slow;
        };
    return new BalanceState(other, kept, decisions);
  }
}
