package io.sandrift.volume.repartition;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A repartition plan: the list of replicas to move between servers, with the expected effect on
 * each server.
 *
 * @param purpose describes the request in words
 * @param moves in the order in which they are made; the moves of one partition have no server in
 *     common
 * @param leastBytes the minimum bytes that any plan with the same goal must move; see {@link
 *     PlanMaker}
 * @param effects one for each server, by id
 */
public record Plan(String purpose, List<Move> moves, long leastBytes, List<ServerEffect> effects) {

  public Plan {
    moves = List.copyOf(moves);
    effects = List.copyOf(effects);
    long places =
        moves.stream()
            .flatMap(
                move ->
                    Stream.of(move.from(), move.to())
                        .map(server -> move.volumeId() + "/" + move.partition() + "/" + server))
            .distinct()
            .count();
    if (places != 2L * moves.size()) {
      throw new IllegalArgumentException("a plan moves a partition twice");
    }
  }

  /** The total bytes to copy. */
  public long bytes() {
    return moves.stream().mapToLong(Move::bytes).sum();
  }

  /**
   * Estimates the plan's duration; empty if the rate is unknown.
   *
   * @param bytesPerSecond the copy rate; 0 or less if unknown
   */
  public Optional<Duration> duration(double bytesPerSecond) {
    return bytesPerSecond > 0
        ? Optional.of(Duration.ofMillis((long) (bytes() / bytesPerSecond * 1000)))
        : Optional.empty();
  }

  /** Returns the plan that undoes this plan, last move first. */
  public Plan reversed() {
    List<Move> back = new ArrayList<>(moves.stream().map(Move::reversed).toList());
    Collections.reverse(back);
    List<ServerEffect> undone =
        effects.stream()
            .map(
                effect ->
                    new ServerEffect(
                        effect.server(),
                        effect.partitionsAfter(),
                        effect.partitionsBefore(),
                        effect.usedBytesAfter(),
                        effect.usedBytesBefore(),
                        effect.capacityBytes(),
                        effect.pressureAfter(),
                        effect.pressureBefore()))
            .toList();
    return new Plan("undo " + purpose, back, bytes(), undone);
  }
}
