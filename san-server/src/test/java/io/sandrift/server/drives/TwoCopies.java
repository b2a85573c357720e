package io.sandrift.server.drives;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;

/** Answers the first choices of a {@link SimulatedSite}: two copies, each on one drive. */
@SuppressWarnings("serial")
final class TwoCopies extends Random {
  private final ArrayDeque<Integer> first = new ArrayDeque<>(List.of(1, 0, 0));

  TwoCopies() {
    super(1);
  }

  @Override
  public int nextInt(int bound) {
    return first.isEmpty() ? super.nextInt(bound) : first.poll();
  }
}
