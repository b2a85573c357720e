package io.sandrift.server.net.peer;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a server of an older release lacks, each with the version of the peer protocol that brought
 * it. A new feature is one more constant, with a version that no release has yet. This server then
 * speaks and announces that version.
 *
 * <p>The methods here judge running servers. Before storing something that an older server would
 * misread, ask {@code ClusterVersions}, which also counts the absent ones.
 */
public enum Feature {
  REPLICAS(2),
  SNAPSHOTS(2),
  CHECKSUMS(2),
  /** Presenting a volume with an NAA 6h designator. */
  NAA_6(2, "naa-6"),
  /** Keeping trends and raising alerts. */
  HISTORY(2, "history-1"),
  /** Readings of a peer's clock, and deadlines of writes. */
  DEADLINES(3),
  /** Partition maps with blank entries. */
  MAPS_OF_FORMAT_3(3),
  /** Comparing replicas by digests. */
  DIGESTS(3),
  READ_LEASES(3),
  /** Asking other servers before a join, and for room. */
  SPACE_REQUESTS(3),
  MAINTENANCE(3),
  /** Records of deleted volumes, in the trash or with kept snapshots. */
  TRASH(3),
  RENAMING(3),
  PROTECTION(3),
  ATTACHMENTS(3),
  INDEPENDENT_CLONES(3),
  BACKUPS(3, "backup-1"),
  /** Several disks, and primaries that have lost one of them. */
  DISKS(3, "disks"),
  /** Honouring holds, and creating an independent clone together with its snapshot. */
  HOLDS(4),
  /** Honouring a volume's cache mode. */
  CACHE_MODES(4),
  /** Schedules with a time of day and a zone. */
  TIMES_OF_DAY(4),
  NOTIFICATIONS(3, "notify-1"),
  /** Counting the loss of a data directory in the partition maps. */
  COUNTED_LOSSES(4),
  /** Backup targets with locks, or with the bucket in the name of the host. */
  IMMUTABLE_BACKUPS(4),
  /** Writes that the replicas sync without a flush. */
  DURABLE_WRITES(5),
  EXPIRING_TOKENS(5),
  /** Reporting to the planner, and following its standings, limits and classes of disks. */
  BALANCE(5),

  /** Giving an empty volume its home beside its first host. */
  FIRST_HOMES(6),

  /** Comparing replicas by hashes of their data, instead of their checksums. */
  DIGESTS_OF_DATA(6),

  /** Small writes that a secondary makes durable in its write log. */
  LOGGED_WRITES(6),
  /** One verdict on a split, in ZooKeeper. */
  SIDES(7);

  private final int version;
  private final @Nullable String ability;

  Feature(int version) {
    this(version, null);
  }

  /**
   * @param ability the name by which released servers announce the feature and look for it
   */
  Feature(int version, @Nullable String ability) {
    this.version = version;
    this.ability = ability;
  }

  /** The first version of the peer protocol that has it. */
  public int version() {
    return version;
  }

  public boolean isKnownTo(Member member) {
    return ability == null
        ? PeerVersions.knows(member, version)
        : member.abilities().contains(ability);
  }

  /** Those of these running servers that lack it, in the same order. */
  public List<ServerId> lackingAmong(Collection<Member> members) {
    return members.stream().filter(member -> !isKnownTo(member)).map(Member::id).toList();
  }

  /** The abilities that this server announces as a {@link Member}; version 1 is implied. */
  public static Set<String> abilities() {
    return Stream.concat(
            IntStream.rangeClosed(2, newestVersion()).mapToObj(PeerVersions::ability),
            Stream.of(values()).flatMap(feature -> Stream.ofNullable(feature.ability)))
        .collect(Collectors.toSet());
  }

  static int newestVersion() {
    return Stream.of(values()).mapToInt(Feature::version).max().orElseThrow();
  }

  /** As in "read leases". */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
