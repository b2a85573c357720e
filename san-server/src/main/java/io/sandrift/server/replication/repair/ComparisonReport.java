package io.sandrift.server.replication.repair;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The result of one server's comparison of its replicas with those on other servers during a scrub:
 * how much data differed, and where.
 *
 * @param differingBytes how many bytes differed, counted in whole ranges of 64 KiB
 * @param unrepairedBytes of those, what still differed afterwards
 * @param skippedPartitions how many couldn't be compared to their end
 * @param ranges the first of those that differed
 */
public record ComparisonReport(
    long differingBytes, long unrepairedBytes, int skippedPartitions, List<Differing> ranges) {
  static final ComparisonReport NONE = new ComparisonReport(0, 0, 0, List.of());

  private static final int MAX_RANGES = 100;
  private static final int RANGES_SHOWN = 3;

  /**
   * A range in which a server's copy differed.
   *
   * @param names the volume and its clones; the difference may be in one of their snapshots
   */
  public record Differing(
      ServerId server, List<String> names, long offset, long length, boolean isRepaired) {
    private boolean isFollowedBy(Differing next) {
      return equals(
          new Differing(next.server, next.names, next.offset - length, length, next.isRepaired));
    }
  }

  ComparisonReport with(Differing found) {
    List<Differing> more = new ArrayList<>(ranges);
    Differing last = more.isEmpty() ? null : more.get(more.size() - 1);
    if (last != null && last.isFollowedBy(found)) {
      more.set(
          more.size() - 1,
          new Differing(
              last.server, last.names, last.offset, last.length + found.length, last.isRepaired));
    } else if (more.size() < MAX_RANGES) {
      more.add(found);
    }
    return new ComparisonReport(
        differingBytes + found.length,
        unrepairedBytes + (found.isRepaired ? 0 : found.length),
        skippedPartitions,
        List.copyOf(more));
  }

  ComparisonReport withSkipped() {
    return new ComparisonReport(differingBytes, unrepairedBytes, skippedPartitions + 1, ranges);
  }

  /** The problem and its remedy, for an administrator; empty if no copies differed. */
  public Optional<String> problem() {
    if (differingBytes == 0) {
      return Optional.empty();
    }
    String where =
        ranges.stream()
            .limit(RANGES_SHOWN)
            .map(
                range ->
                    "%s at byte %d, on %s"
                        .formatted(Words.listed(range.names), range.offset, range.server))
            .collect(Collectors.joining("; "));
    return Optional.of(
        "found copies that differed in %s (%s), and %s"
            .formatted(
                new ByteSize(differingBytes),
                where,
                unrepairedBytes == 0
                    ? "made them equal; check these data, then run 'sandrift store scrub' again"
                    : "kept them as they are; check these data, then write them anew or run 'sandrift store scrub --keep-primary'"));
  }
}
