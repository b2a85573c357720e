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
  /** A block that a resync sends as unverified stays so at its receiver. */
  UNVERIFIED_COPIES(11),

  /** A request that names a volume's replicas or min-in-sync is recorded as its owner's choice. */
  REQUESTED_COPIES(11),

  /** A channel of the audit log may have a format other than json, and headers. */
  AUDIT_FORMATS(11);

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
    return IntStream.rangeClosed(2, newestVersion())
        .mapToObj(PeerVersions::ability)
        .collect(Collectors.toSet());
  }

  /**
   * A release has a version of its own even without a feature. Otherwise a server that has just
   * been upgraded would take itself for one that has run this release before, and skip its check
   * for outdated servers.
   */
  static int newestVersion() {
    return Stream.of(values()).mapToInt(Feature::version).max().orElse(PeerVersions.OLDEST + 1);
  }
}
