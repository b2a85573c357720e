package io.sandrift.server.node.member;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of the cluster's latest change of the disk key. It stays after the change has finished,
 * because it lists the retired keys, which a returning machine would otherwise bring back. It names
 * keys only by their fingerprints.
 *
 * @param number counts the cluster's rotations, so that the later of two records is known
 * @param newKey the fingerprint of the key that every disk gets
 * @param saved whether an administrator has a copy of the new key; no disk is changed before that
 * @param finishedAt when the old keys were retired; null until then
 * @param retired the fingerprints of the keys that this rotation or an earlier one has retired
 * @param reports for each server whose machine has checked its disks, those that may still accept
 *     an old key
 */
public record DiskKeyRotation(
    int number,
    String newKey,
    Instant startedAt,
    boolean saved,
    @Nullable Instant finishedAt,
    Set<String> retired,
    Map<String, Set<String>> reports) {

  public DiskKeyRotation {
    retired =
        retired.stream()
            .filter(each -> !each.equals(newKey))
            .collect(Collectors.toUnmodifiableSet());
    reports = Map.copyOf(reports);
  }

  static String fingerprint(String key) {
    return Secrets.sha256(key.getBytes(StandardCharsets.US_ASCII)).substring(0, 16);
  }

  /** Begins a rotation, which supersedes the previous one even if that is unfinished. */
  static DiskKeyRotation after(@Nullable DiskKeyRotation previous, String key, Instant now) {
    return new DiskKeyRotation(
        previous == null ? 1 : previous.number + 1,
        fingerprint(key),
        now.truncatedTo(ChronoUnit.SECONDS),
        false,
        null,
        previous == null ? Set.of() : previous.retired,
        Map.of());
  }

  public boolean leadsTo(String key) {
    return newKey.equals(fingerprint(key));
  }

  boolean hasRetired(String key) {
    return retired.contains(fingerprint(key));
  }

  /**
   * Those of these servers on whose machines the command has to run, for the first time or again.
   */
  public List<String> waitingAmong(Collection<String> servers) {
    return servers.stream()
        .filter(
            server ->
                reports.containsKey(server) ? !reports.get(server).isEmpty() : finishedAt == null)
        .toList();
  }

  /** Combines this record from ZooKeeper with a machine's copy. Either may be the older one. */
  DiskKeyRotation mergedWith(DiskKeyRotation copy) {
    DiskKeyRotation later = copy.number > number ? copy : this;
    DiskKeyRotation same = copy.newKey.equals(later.newKey) ? copy : later;
    return new DiskKeyRotation(
        later.number,
        later.newKey,
        later.startedAt,
        later.saved || same.saved,
        later.finishedAt == null ? same.finishedAt : later.finishedAt,
        union(retired, copy.retired),
        later.reports);
  }

  DiskKeyRotation asSaved() {
    return new DiskKeyRotation(number, newKey, startedAt, true, finishedAt, retired, reports);
  }

  /** The part that machines store. After a loss of ZooKeeper, each one checks its disks again. */
  DiskKeyRotation withoutReports() {
    return new DiskKeyRotation(number, newKey, startedAt, saved, finishedAt, retired, Map.of());
  }

  DiskKeyRotation withReport(String server, Set<String> oldDisks) {
    Map<String, Set<String>> all = new HashMap<>(reports);
    all.put(server, Set.copyOf(oldDisks));
    return new DiskKeyRotation(number, newKey, startedAt, saved, finishedAt, retired, all);
  }

  /** Adds disks to a server's report. A server that has yet to check all its disks gets none. */
  DiskKeyRotation withOldDisks(String server, Set<String> oldDisks) {
    return finishedAt == null && !reports.containsKey(server)
        ? this
        : withReport(server, union(reports.getOrDefault(server, Set.of()), oldDisks));
  }

  /** Retires all other keys, if the new one is saved and none of the servers needs another. */
  DiskKeyRotation finishedIfDone(Collection<String> servers, List<String> keys, Instant now) {
    if (finishedAt != null || !saved || !waitingAmong(servers).isEmpty()) {
      return this;
    }
    Set<String> old = keys.stream().map(DiskKeyRotation::fingerprint).collect(Collectors.toSet());
    return new DiskKeyRotation(
        number,
        newKey,
        startedAt,
        true,
        now.truncatedTo(ChronoUnit.SECONDS),
        union(retired, old),
        reports);
  }

  private static Set<String> union(Set<String> one, Set<String> other) {
    return Stream.concat(one.stream(), other.stream()).collect(Collectors.toSet());
  }
}
