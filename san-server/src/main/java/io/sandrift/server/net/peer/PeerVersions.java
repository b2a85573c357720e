package io.sandrift.server.net.peer;

import io.sandrift.load.membership.Member;

/**
 * Versions of the peer protocol that a server speaks. Each connection uses the highest that both
 * sides do, which decides what may be sent over it: which frames ({@link FrameKind#since}) and
 * which calls ({@link PeerCalls#since}). What one version has, all later ones have.
 *
 * @param newest at least {@code oldest}
 */
public record PeerVersions(int oldest, int newest) {

  /** The versions that this server speaks, including those of the neighbouring releases. */
  public static final PeerVersions OURS = new PeerVersions(1, Feature.newestVersion());

  /** The version of the {@link Handshake}'s own frames. */
  static final int BEFORE_AGREEMENT = 1;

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
    return version <= 1 || member.abilities().contains(ability(version));
  }

  /** As in "version 1" or "versions 1 to 2". */
  @Override
  public String toString() {
    return oldest == newest ? "version " + oldest : "versions " + oldest + " to " + newest;
  }
}
