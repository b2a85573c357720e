package io.sandrift.server.net.peer;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import java.util.Collection;
import java.util.List;

/**
 * Versions of the peer protocol that a server speaks. Each connection uses the highest that both
 * sides do, which decides what may be sent over it: see {@link PeerCalls#since}. What one version
 * has, all later ones have.
 *
 * @param newest at least {@code oldest}
 */
public record PeerVersions(int oldest, int newest) {

  /** The newest version of the previous release. Older servers are refused. */
  static final int OLDEST = 10;

  private static final String PREVIOUS_RELEASE = "0.8";

  /** The versions that this server speaks. */
  public static final PeerVersions OURS = new PeerVersions(OLDEST, Feature.newestVersion());

  public PeerVersions {
    if (newest < oldest) {
      throw new IllegalArgumentException("there are no versions " + oldest + " to " + newest);
    }
  }

  /** The highest that both speak; 0 if there is none. */
  int highestCommon(PeerVersions other) {
    int highest = Math.min(newest, other.newest);
    return highest >= Math.max(oldest, other.oldest) ? highest : 0;
  }

  boolean contains(int version) {
    return oldest <= version && version <= newest;
  }

  /** The name by which a {@link Member} announces a version. */
  static String ability(int version) {
    return "peer-" + version;
  }

  /** Whether a member knows what that version brought. */
  static boolean knows(Member member, int version) {
    return member.abilities().contains(ability(version));
  }

  /** Says of each of these servers that is older than the previous release what to do about it. */
  public static List<String> refusals(Collection<Member> members) {
    return members.stream()
        .filter(member -> !knows(member, OLDEST))
        .map(member -> refusal(member.id(), "release " + member.version()))
        .toList();
  }

  /** The refusal of a server whose release is known only by the versions that it speaks. */
  String refusalOf(ServerId server) {
    return refusal(
        server, "a release before %s (%s of the peer protocol)".formatted(PREVIOUS_RELEASE, this));
  }

  private static String refusal(ServerId server, String release) {
    return "server %s runs %s, which is too old to work with servers after %s; install %s on every server first, one minor version at a time"
        .formatted(server, release, PREVIOUS_RELEASE, PREVIOUS_RELEASE);
  }

  /** As in "version 1" or "versions 1 to 2". */
  @Override
  public String toString() {
    return oldest == newest ? "version " + oldest : "versions " + oldest + " to " + newest;
  }
}
