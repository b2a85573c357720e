package io.sandrift.volume.repartition;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The greedy algorithm behind all data balancing. It repeatedly takes the holder of replicas that
 * is worst by the caller's measure, such as the fullest, and moves away the replica whose move
 * gains most, until no move gains anything. A holder is a disk, or a server in a repartition plan
 * that an administrator asks for.
 */
public final class GreedySearch {

  /** What a move gains; 0 or less if it isn't to be made. */
  public interface Gain<C, H> {
    double of(C copy, H from, H to);
  }

  public record Choice<C, H>(C copy, H to) {}

  private GreedySearch() {}

  /**
   * @param order the worst last; a move may change it
   * @param moveFrom makes one move, or returns false if that holder has none left
   */
  public static <H> void balance(
      Collection<H> holders, Comparator<H> order, int mostMoves, Predicate<H> moveFrom) {
    List<H> left = new ArrayList<>(holders);
    int moves = 0;
    while (!left.isEmpty() && moves < mostMoves) {
      H worst = Collections.max(left, order);
      if (moveFrom.test(worst)) {
        moves++;
      } else {
        left.remove(worst);
      }
    }
  }

  /** Of equally good moves, the first counts. */
  public static <C, H> Optional<Choice<C, H>> best(
      List<C> copies, H from, List<H> destinations, Gain<C, H> gain) {
    Choice<C, H> best = null;
    double highest = 0;
    for (C copy : copies) {
      for (H to : destinations) {
        double gained = gain.of(copy, from, to);
        if (gained > highest) {
          highest = gained;
          best = new Choice<>(copy, to);
        }
      }
    }
    return Optional.ofNullable(best);
  }
}
