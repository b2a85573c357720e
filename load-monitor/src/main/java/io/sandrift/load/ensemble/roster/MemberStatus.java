package io.sandrift.load.ensemble.roster;

import java.util.Map;
import java.util.Objects;

/**
 * The status that a running ZooKeeper member publishes in an ephemeral znode. The member writes it
 * through its own ZooKeeper server, so only a member that has caught up with the leader has one.
 *
 * @param leader whether it leads the ensemble
 * @param certificateEndMillis when its machine's certificate expires
 * @param keyStep the last step of a key rotation that it has done; empty if none runs
 * @param retiresDiskKeys whether its release can rotate the disk key; release 0.7 omits it
 * @param catchingUp the members that it, as the leader, is bringing up to date, by number
 */
public record MemberStatus(
    boolean leader,
    long certificateEndMillis,
    String keyStep,
    Map<Integer, CatchUp> catchingUp,
    boolean retiresDiskKeys) {

  public MemberStatus {
    catchingUp = Map.copyOf(Objects.requireNonNullElse(catchingUp, Map.of()));
  }

  public MemberStatus(boolean leader, long certificateEndMillis, String keyStep) {
    this(leader, certificateEndMillis, keyStep, Map.of(), true);
  }
}
