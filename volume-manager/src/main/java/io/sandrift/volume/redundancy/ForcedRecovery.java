package io.sandrift.volume.redundancy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.text.Words;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans a forced recovery ({@code sandrift volume recover}) of the partitions that can't get a
 * primary, and checks whether it is allowed. The chosen server's copy of each such partition
 * becomes the only copy, which may lose data. A partition is skipped if another running server has
 * a better copy.
 *
 * @param steps one for each partition that can't get a primary
 */
public record ForcedRecovery(ServerId from, List<Step> steps) {

  /**
   * @param copy what the chosen server has
   * @param better the running server with the best copy, if that is another one; nothing is done
   *     then
   */
  public record Step(PartitionHealth partition, CopyState copy, Optional<ServerId> better) {

    /** Describes the step's effect on the data. */
    public String outcome() {
      if (better.isPresent()) {
        return "left as it is: " + better.get() + " has a better copy; recover from there";
      }
      return switch (copy) {
        case UNSURE -> "writes that weren't flushed may be lost";
        case STALE -> "all writes since this copy fell behind are lost";
        case FAILED -> "unknown while the copy can't be read";
        default -> "all data are lost: reads as zeros, or as remains of a partial copy";
      };
    }
  }

  /**
   * @param from a server that answers
   */
  public static ForcedRecovery of(Redundancy volume, ServerId from) {
    return new ForcedRecovery(
        from,
        volume.unreachable().stream()
            .map(each -> new Step(each, each.at(from), better(each, from)))
            .toList());
  }

  private static Optional<ServerId> better(PartitionHealth partition, ServerId than) {
    Comparator<ServerId> bestFirst =
        Comparator.comparing(partition::at)
            .thenComparingLong(
                server ->
                    partition.at(server) == CopyState.STALE ? -partition.lastInSync(server) : 0);
    return partition.entry().replicas().stream()
        .min(bestFirst)
        .filter(best -> bestFirst.compare(best, than) < 0);
  }

  /** The partitions that it changes. */
  public List<PartitionHealth> recoveredPartitions() {
    return steps.stream().filter(step -> step.better().isEmpty()).map(Step::partition).toList();
  }

  /** Whether snapshots may lose data too. An unsure copy has all that was flushed. */
  public boolean losesFlushedData() {
    return recoveredPartitions().stream()
        .anyMatch(partition -> partition.at(from) != CopyState.UNSURE);
  }

  /**
   * The unreachable in-sync servers, which must be switched off. They might still be serving, since
   * an in-sync set of one server has no lease that could expire.
   */
  public Set<ServerId> mustBeOff() {
    return MissingDisk.without(
        Redundancy.servers(recoveredPartitions(), PartitionHealth::absentMembers));
  }

  /** The absent and failed servers whose copies are abandoned, whether in sync or stale. */
  public Set<ServerId> abandonedServers() {
    return MissingDisk.without(
        Redundancy.servers(
            recoveredPartitions(),
            each ->
                Stream.concat(
                        each.having(CopyState.AWAY).stream(),
                        each.having(CopyState.FAILED).stream())
                    .filter(server -> !each.lackingADisk().contains(server))
                    .toList()));
  }

  /** The disks that are away, and may have a better copy, as in "a:d2". */
  public List<String> unseenDisks() {
    return steps.stream()
        .map(Step::partition)
        .flatMap(
            each ->
                each.lackingADisk().stream()
                    .flatMap(server -> each.absentDisks(server).names().stream()))
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Why the recovery isn't allowed, and what to do; empty if it can.
   *
   * @param saidOff the servers of which the operator says that they are off
   * @param registered the servers that ZooKeeper takes to be alive
   */
  public Optional<String> obstacle(Set<ServerId> saidOff, Set<ServerId> registered) {
    if (steps.isEmpty()) {
      return Optional.of(
          "there is nothing to recover: every partition has a reachable copy that can be its primary");
    }
    Set<ServerId> lackingADisk =
        Redundancy.servers(
            steps.stream().map(Step::partition).toList(), PartitionHealth::lackingADisk);
    if (!lackingADisk.isEmpty()) {
      return Optional.of(
          "a disk of %s that may have the best copy isn't in use yet%s; repeat when 'sandrift disk list' shows that all its disks work or are removed"
              .formatted(
                  Words.listed(lackingADisk),
                  unseenDisks().isEmpty() ? "" : " (" + Words.listed(unseenDisks()) + ")"));
    }
    if (recoveredPartitions().isEmpty()) {
      return Optional.of(
          "another server has better copies; repeat with --from "
              + steps.get(0).better().orElseThrow());
    }
    List<ServerId> alive =
        Stream.concat(abandonedServers().stream(), saidOff.stream())
            .distinct()
            .filter(registered::contains)
            .toList();
    if (!alive.isEmpty()) {
      return Optional.of(
          "still registered, and so not known to be off: "
              + Words.listed(alive)
              + "; repeat when 'sandrift cluster status' says \"down\"");
    }
    if (!saidOff.containsAll(mustBeOff())) {
      return Optional.of(
          "a server that is only cut off may still serve these data; switch off %s for good, then repeat with --is-off %s"
              .formatted(
                  Words.listed(mustBeOff()),
                  mustBeOff().stream().map(ServerId::value).collect(Collectors.joining(","))));
    }
    return Optional.empty();
  }

  /** Equal for two recoveries that lose the same data. */
  public String fingerprint() {
    String facts =
        recoveredPartitions().stream()
            .map(each -> each.number() + " " + each.entry() + " " + each.at(from))
            .collect(Collectors.joining(",", from + ":", ""));
    return UUID.nameUUIDFromBytes(facts.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /**
   * The map after the recovery; empty if one of its partitions has changed since it was planned.
   */
  public Optional<PartitionMap> appliedTo(PartitionMap map) {
    List<PartitionState> entries = new ArrayList<>(map.entries());
    for (PartitionHealth partition : recoveredPartitions()) {
      if (!map.entry(partition.number()).equals(partition.entry())) {
        return Optional.empty();
      }
      PartitionState alone =
          new PartitionState(partition.entry().epoch(), List.of(from), List.of(from));
      entries.set(partition.number(), alone.afterLoss(List.of(from)));
    }
    return Optional.of(new PartitionMap(map.volume(), map.version(), entries));
  }
}
