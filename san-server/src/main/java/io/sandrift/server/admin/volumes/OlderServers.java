package io.sandrift.server.admin.volumes;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.net.peer.PeerVersions;
import io.sandrift.server.replication.reconcile.KnownVersions;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;

/**
 * The servers that know neither backups nor the records of trashed, renamed or protected volumes.
 * Safe for all threads; blocks on ZooKeeper.
 */
public final class OlderServers {
  /** The version of the peer protocol that came with both. */
  private static final int PROTOCOL = 3;

  private final KnownVersions versions;
  private final Supplier<List<Member>> members;

  /**
   * @param hasLeft whether an absent server was removed for good
   */
  public OlderServers(
      CuratorFramework zookeeper, Supplier<List<Member>> members, Predicate<ServerId> hasLeft) {
    this.versions =
        new KnownVersions(zookeeper, PROTOCOL, "deleted volumes", hasLeft, System::nanoTime);
    this.members = members;
  }

  /** An absent server counts with the version that it ran last. */
  public Set<ServerId> find() {
    List<Member> present = members.get();
    Set<ServerId> older = new TreeSet<>(versions.absentAndOlder(present));
    present.stream()
        .filter(member -> !PeerVersions.knows(member, PROTOCOL))
        .map(Member::id)
        .forEach(older::add);
    return older;
  }

  /**
   * @param what can't be done, as in "volumes can't be renamed"
   * @throws Problem 409 if there are any
   */
  public void requireNone(String what) {
    Set<ServerId> older = find();
    if (!older.isEmpty()) {
      throw new Problem(
          409,
          "older-servers",
          "%s until every server runs this version; upgrade or remove %s"
              .formatted(what, Words.listed(older)));
    }
  }
}
