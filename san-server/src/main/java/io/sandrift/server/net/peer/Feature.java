package io.sandrift.server.net.peer;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The features that a server of the previous release lacks, each with the peer protocol version
 * that introduced it. To add a feature, add a constant with a version that no release has yet. This
 * server then speaks and announces that version.
 */
public enum Feature {
  /** A server keeps a mirror's recovery points for the chosen time, and honours their holds. */
  MIRROR_RETENTION(9),

  /** A server accepts the tokens of single sign-on, and saves its settings with the catalog. */
  SINGLE_SIGN_ON(10),

  /** A server forwards its audit log to channels, and keeps a copy of another server's. */
  AUDIT_FORWARDING(10),

  /** A server reports the progress of a rotation of the disk key, and raises its alert. */
  DISK_KEY_ROTATION(10),

  /** A server compresses cold data, and the copies of them that it receives. */
  COMPRESSION(10);

  /** Released servers look for these, beside the versions. */
  private static final List<String> NAMED_ABILITIES =
      List.of("naa-6", "history-1", "backup-1", "disks", "notify-1");

  private final int version;

  Feature(int version) {
    this.version = version;
  }

  /** The first version of the peer protocol that has it. */
  public int version() {
    return version;
  }

  /** Those of these running servers that lack it, in the same order. */
  public List<ServerId> lackingAmong(Collection<Member> members) {
    return members.stream()
        .filter(member -> !PeerVersions.knows(member, version))
        .map(Member::id)
        .toList();
  }

  /** The abilities that this server announces as a {@link Member}; version 1 is implied. */
  public static Set<String> abilities() {
    return Stream.concat(
            IntStream.rangeClosed(2, newestVersion()).mapToObj(PeerVersions::ability),
            NAMED_ABILITIES.stream())
        .collect(Collectors.toSet());
  }

  static int newestVersion() {
    return Stream.of(values()).mapToInt(Feature::version).max().orElse(PeerVersions.OLDEST);
  }
}
