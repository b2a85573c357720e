package io.sandrift.volume.redundancy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the status messages and advice about a volume's replicas that the commands and the
 * dashboard show.
 */
public final class RedundancyMessages {

  /** The advice for a dead disk, whose name a volume doesn't know. */
  public static final String FOR_AN_UNNAMED_DISK =
      "'sandrift disk list' names the disk; bring it back, or remove it";

  private RedundancyMessages() {}

  /** Describes the volume's replicas, and the work in progress. */
  public static String summary(Redundancy volume) {
    return switch (volume.state()) {
      case WHOLE -> "every partition has " + volume.wanted() + " copies in sync";
      case SINGLE_COPY -> "every partition has one copy";
      case FAILING_OVER -> "a copy is taking over, and I/O waits for it";
      case DEGRADED, REBUILDING -> lacking(volume);
      case WRITES_WAITING ->
          "writes wait until %d copies are in sync; %s"
              .formatted(volume.volume().live().minInSync(), lacking(volume));
      case UNREACHABLE ->
          "%s can't be reached, and I/O there %s; %s"
              .formatted(
                  share(volume.unreachable(), volume),
                  volume.failed().isEmpty() ? "waits" : "fails or waits",
                  volume.awaited().isEmpty()
                      ? "the disks that were in sync are empty"
                      : causes(volume, volume.awaited()));
    };
  }

  /** Describes the effect of one more loss. */
  public static String nextLoss(Redundancy volume) {
    Set<ServerId> servers = volume.whoseLossMeans(volume.nextLoss());
    if (servers.isEmpty()) {
      return "some data are already unreachable";
    }
    String losing = (servers.size() == 1 ? "losing " : "losing one of ") + Words.listed(servers);
    return switch (volume.nextLoss()) {
      case TOLERATED -> "any one server may fail";
      case WRITES_WAIT -> losing + " would make writes wait";
      case DATA_UNREACHABLE -> losing + " would make data unreachable";
    };
  }

  /**
   * The cluster-wide facts that decide whether and when a replica is rebuilt.
   *
   * @param after how long a replica may be away before it is replaced
   * @param isRunning whether a server is registered, even if it doesn't answer
   * @param outage the absent servers, if they are so many that nothing is rebuilt
   */
  public record Rebuilds(
      Duration after,
      Predicate<ServerId> isRemoved,
      Predicate<ServerId> isRunning,
      List<ServerId> outage) {}

  /** What an administrator can do; empty if there is no need. */
  public static Optional<String> advice(Redundancy volume, Rebuilds rebuilds) {
    VolumeName name = volume.volume().name();
    if (!volume.isComplete() && volume.lacksADisk()) {
      return Optional.of(FOR_AN_UNNAMED_DISK);
    }
    if (!volume.isComplete() && !volume.failed().isEmpty()) {
      return Optional.of(
          "see the log of " + Words.listed(volume.failed()) + ", fix the cause, and restart it");
    }
    if (volume.state() == Redundancy.State.UNREACHABLE) {
      String recover =
          "'sandrift volume recover " + name + " --from SERVER' shows what would be lost";
      Set<ServerId> awaited = MissingDisk.without(volume.awaited());
      Optional<String> waiting = forSilentServers(awaited, rebuilds.isRunning);
      if (waiting.isPresent()) {
        return waiting;
      }
      if (!awaited.isEmpty()
          && volume.partitions().stream()
              .allMatch(each -> each.canHavePrimary() || each.count(CopyState.UNSURE) > 0)) {
        return Optional.of(
            "start %s; otherwise the volume continues without its unflushed writes after replication.unsure-wait, and %s"
                .formatted(Words.listed(awaited), recover));
      }
      return Optional.of(
          awaited.isEmpty()
              ? recover
              : "start %s; if that can't be done, %s".formatted(Words.listed(awaited), recover));
    }
    if (volume.isComplete() || !volume.isServed() || volume.rebuild().isPresent()) {
      return Optional.empty();
    }
    String advice = forMoreCopies(volume, rebuilds);
    if (volume.state() == Redundancy.State.WRITES_WAITING) {
      advice +=
          "; 'sandrift volume set %s --min-in-sync %d' lets writes continue"
              .formatted(name, volume.copies());
    }
    return Optional.of(advice);
  }

  /**
   * The advice for a volume that lacks copies while some of its servers are short of processor time
   * or are swapping. Empty if there is another cause, such as a server that is down.
   */
  public static Optional<String> forStarvedServers(
      Redundancy volume, Set<ServerId> starved, Predicate<ServerId> isRunning) {
    List<ServerId> its = starved.stream().filter(volume::isAt).sorted().toList();
    boolean isExplained =
        !its.isEmpty()
            && !volume.isComplete()
            && !volume.lacksADisk()
            && volume.serversWithoutSpace().isEmpty()
            && volume.away().stream().allMatch(isRunning)
            && starved.containsAll(volume.failed());
    return isExplained
        ? Optional.of(
            "give %s more processor time or memory, as the alert ServerStarved says; the copies then catch up by themselves"
                .formatted(Words.listed(its)))
        : Optional.empty();
  }

  /**
   * The advice for data that wait for a starved server that has just lost its registration. It may
   * still run, and recovering would discard its writes. Empty if the data wait for no such server.
   */
  public static Optional<String> forLostStarvedServers(Redundancy volume, Set<ServerId> lost) {
    if (lost.isEmpty() || volume.lacksADisk() || Collections.disjoint(volume.awaited(), lost)) {
      return Optional.empty();
    }
    return Optional.of(
        "%s left the cluster while short of processor time or memory; provide more, and start any server that has stopped"
            .formatted(Words.listed(volume.awaited().stream().filter(lost::contains).toList())));
  }

  /**
   * The advice for data that wait for servers of which some still run. Recovering would discard the
   * writes that those servers have. Empty if none runs.
   */
  static Optional<String> forSilentServers(Set<ServerId> awaited, Predicate<ServerId> isRunning) {
    List<ServerId> silent = awaited.stream().filter(isRunning).toList();
    List<ServerId> down = awaited.stream().filter(isRunning.negate()).toList();
    return silent.isEmpty()
        ? Optional.empty()
        : Optional.of(
            (down.isEmpty() ? "" : "start " + Words.listed(down) + "; ")
                + "wait for %s, which %s still registered; the data return with %s answer"
                    .formatted(
                        Words.listed(silent),
                        silent.size() == 1 ? "is" : "are",
                        silent.size() == 1 ? "its" : "their"));
  }

  private static String forMoreCopies(Redundancy volume, Rebuilds rebuilds) {
    Set<ServerId> away = volume.away();
    away.removeIf(rebuilds.isRemoved);
    if (!volume.serversWithoutSpace().isEmpty()) {
      return (away.isEmpty() ? "" : "start " + Words.listed(away) + ", or ")
          + "free space at "
          + Words.listed(volume.serversWithoutSpace())
          + " (trim, or delete snapshots or volumes), or add a server";
    }
    if (away.isEmpty()) {
      return volume.hasEnoughServers()
          ? "copies are made in turn, at servers that have free space and aren't drained"
          : "add a server";
    }
    String start = "start " + Words.listed(away);
    if (!volume.hasEnoughServers()) {
      return start + ", or add a server";
    }
    String ifLost = ifServerIsLost(away.size() == 1 ? Words.listed(away) : "a server");
    return rebuilds.outage.isEmpty()
        ? "%s; copies that are missing for %s are rebuilt where there is free space; %s"
            .formatted(start, Words.rounded(rebuilds.after), ifLost)
        : "%s; nothing is rebuilt while %s are all down, as a switch or a power line may have failed; %s"
            .formatted(start, Words.listed(rebuilds.outage), ifLost);
  }

  /**
   * The advice for a server that is permanently lost. It names the procedure and not the command,
   * because removing a server before another is added can end failover.
   *
   * @param subject the server, as the sentence refers to it
   */
  public static String ifServerIsLost(String subject) {
    return "if "
        + subject
        + " won't come back, follow docs/troubleshooting/recovery.md#a-dead-machine";
  }

  private static String lacking(Redundancy volume) {
    Set<ServerId> absent = new HashSet<>(volume.away());
    absent.addAll(volume.failed());
    return "copies are missing in "
        + share(volume.lacking(), volume)
        + (absent.isEmpty() ? "" : "; " + causes(volume, absent))
        + slowReplicas(volume)
        + noSpace(volume.serversWithoutSpace())
        + volume.rebuild().map(RedundancyMessages::progress).orElse("");
  }

  private static String slowReplicas(Redundancy volume) {
    Set<ServerId> slow = new HashSet<>();
    volume.lacking().forEach(partition -> slow.addAll(partition.excludedAsSlow()));
    return slow.isEmpty() ? "" : "; slow copies are set aside at " + Words.listed(slow);
  }

  private static String noSpace(Set<ServerId> full) {
    return full.isEmpty()
        ? ""
        : "; "
            + Words.listed(full)
            + (full.size() == 1 ? " has" : " have")
            + " no free space for them";
  }

  /** Why these servers' copies don't count. */
  private static String causes(Redundancy volume, Set<ServerId> absent) {
    Map<String, List<ServerId>> byCause =
        absent.stream().collect(Collectors.groupingBy(server -> cause(volume.faultOf(server))));
    return byCause.entrySet().stream()
        .map(each -> each.getKey() + MissingDisk.inWords(Words.listed(each.getValue())))
        .sorted()
        .collect(Collectors.joining("; "));
  }

  private static String cause(VolumeReplicaReport.@Nullable Fault fault) {
    if (fault == null) {
      return "no answer from ";
    }
    return switch (fault) {
      case DISK_FAILED -> "a disk is missing or has failed at ";
      case NOT_OPENED -> "the volume can't be opened at ";
    };
  }

  private static String progress(Redundancy.Rebuild rebuild) {
    return (rebuild.bytesPerSecond() == 0 ? "; waiting to copy to " : "; copying to ")
        + Words.listed(rebuild.servers())
        + (rebuild.bytesLeft() == 0 ? "" : ", " + new ByteSize(rebuild.bytesLeft()) + " left")
        + rebuild
            .timeLeft()
            .map(
                time ->
                    " at %s/s, about %s"
                        .formatted(new ByteSize(rebuild.bytesPerSecond()), Words.rounded(time)))
            .orElse("");
  }

  private static String share(List<PartitionHealth> some, Redundancy volume) {
    return some.size() + " of " + Words.counted(volume.partitions().size(), "partition");
  }
}
