package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.redundancy.Redundancy;
import io.sandrift.volume.redundancy.RedundancyMessages;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes the lines of the cluster status that describe volumes with missing copies, either one for
 * each volume or one for each common cause. Does no I/O.
 */
final class VolumeProblems {
  private static final int MAX_LINES = 10;

  private record Trouble(
      Redundancy.State state, Set<ServerId> away, Set<ServerId> failed, Set<ServerId> full) {
    static Trouble of(Redundancy volume) {
      // Volumes take turns at rebuilding, which makes no difference to the reader.
      Redundancy.State state =
          volume.state() == Redundancy.State.REBUILDING
              ? Redundancy.State.DEGRADED
              : volume.state();
      return new Trouble(state, volume.away(), volume.failed(), volume.serversWithoutSpace());
    }
  }

  private VolumeProblems() {}

  /**
   * A line for each volume.
   *
   * @param volumes the worst first
   */
  static List<String> byVolume(
      List<Redundancy> volumes, Function<Redundancy, Optional<String>> advice) {
    return lines(volumes, each -> each.volume().name(), advice);
  }

  /** One line for all volumes that have the same trouble. */
  static List<String> byCause(
      List<Redundancy> volumes, Function<Redundancy, Optional<String>> advice) {
    return lines(volumes, Trouble::of, advice);
  }

  private static List<String> lines(
      List<Redundancy> volumes,
      Function<Redundancy, Object> key,
      Function<Redundancy, Optional<String>> advice) {
    List<Redundancy> incomplete = volumes.stream().filter(each -> !each.isComplete()).toList();
    Collection<List<Redundancy>> groups =
        incomplete.stream()
            .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
            .values();
    List<String> lines = new ArrayList<>();
    Set<String> advised = new HashSet<>();
    for (List<Redundancy> group : groups.stream().limit(MAX_LINES).toList()) {
      Optional<String> remedy =
          group.stream().flatMap(each -> advice.apply(each).stream()).findFirst();
      lines.add(
          (group.size() == 1 ? one(group.get(0)) : several(group))
              + remedy.filter(advised::add).map(words -> " (" + words + ")").orElse(""));
    }
    if (groups.size() > MAX_LINES) {
      lines.add(
          incomplete.size() + " volumes lack copies in all; 'sandrift volume list' shows them");
    }
    return lines;
  }

  private static String one(Redundancy volume) {
    return "volume %s has %d of %s: %s"
            .formatted(
                volume.volume().name(),
                volume.copies(),
                Words.counted(volume.wanted(), "copy", "copies"),
                RedundancyMessages.summary(volume))
        + (volume.isServed() ? "; " + RedundancyMessages.nextLoss(volume) : "");
  }

  private static String several(List<Redundancy> group) {
    Redundancy first = group.get(0);
    StringJoiner words = new StringJoiner("; ");
    words.add(
        "%d volumes %s: %s"
            .formatted(
                group.size(),
                switch (first.state()) {
                  case UNREACHABLE -> "have data that can't be reached";
                  case WRITES_WAITING -> "hold writes until more copies are in sync";
                  case FAILING_OVER -> "wait for a copy to take over";
                  default -> "lack copies";
                },
                Words.listed(group.stream().map(each -> each.volume().name()).toList())));
    if (!first.failed().isEmpty()) {
      words.add("the copies at " + Words.listed(first.failed()) + " can't be used");
    }
    if (!first.serversWithoutSpace().isEmpty()) {
      words.add("there is no free space at " + Words.listed(first.serversWithoutSpace()));
    }
    long rebuilding = group.stream().filter(each -> each.rebuild().isPresent()).count();
    if (rebuilding > 0) {
      words.add("copying for " + rebuilding + " of them");
    }
    if (first.isServed()) {
      words.add(
          RedundancyMessages.nextLoss(
              Collections.min(group, Comparator.comparing(Redundancy::nextLoss))));
    }
    return words.toString();
  }
}
