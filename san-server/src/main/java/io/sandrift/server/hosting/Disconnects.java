package io.sandrift.server.hosting;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.fencing.ExtendedCopyLogins;
import io.sandrift.server.hosting.fencing.LostLogins;
import io.sandrift.server.hosting.fencing.NexusScope;
import io.sandrift.server.hosting.fencing.Revocations;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;

/**
 * Disconnects and fences hosts' sessions on an administrator's request, such as a detach or a
 * change of an access list. Each call returns the servers at which a write of those sessions may
 * still reach a disk; the request has succeeded only if there is none. Blocks; safe for all
 * threads.
 */
public final class Disconnects {

  private static final Topic<byte[], byte[]> CATCH_UP = Topic.binary("access.catch-up");
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(2);
  private static final byte[] NOTHING = {};

  /** Longer than a takeover. */
  private static final Duration PRIMARY_TIMEOUT = Duration.ofSeconds(6);

  /**
   * A session, as its server lists it.
   *
   * @param isid twelve hexadecimal digits
   */
  public record Session(String target, String initiator, String isid, ServerId server) {}

  record Drop(VolumeId volume, String initiator) {}

  private static final Topic<Drop, Boolean> DROP =
      Topic.json("attachments.drop", Drop.class, Boolean.class);

  private static final Topic<VolumeId, Boolean> DROP_ALL =
      Topic.json("volume.drop-sessions", VolumeId.class, Boolean.class);

  private final VolumeTargets targets;
  private final PeerRpc peers;
  private final Supplier<Set<ServerId>> servers;
  private final Revocations revocations;

  /**
   * @param servers the servers that are running now
   */
  public Disconnects(
      VolumeTargets targets,
      CatalogCache catalogCache,
      CuratorFramework zookeeper,
      PeerCalls peers,
      Supplier<Set<ServerId>> servers,
      LostLogins lost) {
    this.targets = targets;
    this.peers = new PeerRpc(peers);
    this.servers = servers;
    this.revocations =
        new Revocations(
            zookeeper,
            peers,
            lost,
            new ExtendedCopyLogins(zookeeper, peers),
            lineage -> primaries(catalogCache, lineage),
            PRIMARY_TIMEOUT);
  }

  /**
   * Starts answering the requests that other servers send for {@link #syncAccessLists} and {@link
   * #fence}.
   *
   * @param waiting an executor whose tasks may block
   */
  public void start(AccessLists lists, Executor waiting) {
    peers.serve(
        CATCH_UP,
        (from, request) ->
            CompletableFuture.runAsync(lists::catchUp, waiting).thenApply(read -> NOTHING));
    peers.serve(
        DROP,
        (from, drop) ->
            CompletableFuture.allOf(
                    targets.sessionsOf(drop.volume()).stream()
                        .filter(
                            session ->
                                session
                                    .identity()
                                    .initiatorName()
                                    .equalsIgnoreCase(drop.initiator()))
                        .map(
                            session ->
                                session.dropWithNotice("the volume's attachments have changed"))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(dropped -> true));
    peers.serve(
        DROP_ALL,
        (from, volume) ->
            CompletableFuture.allOf(
                    targets.sessionsOfVolumeAlone(volume).stream()
                        .map(session -> session.dropWithNotice("the volume has become a standby"))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(dropped -> true));
  }

  /**
   * Returns when all servers that answer know the current access lists. A host that is disconnected
   * afterwards can't log in again at one that is behind.
   */
  public void syncAccessLists() {
    peers.askAll(servers.get(), CATCH_UP, NOTHING, CATCH_UP_TIMEOUT).join();
  }

  /**
   * Ends one session.
   *
   * @param close makes the session's server close the connection; run even if ZooKeeper doesn't
   *     answer
   * @return the servers at which one of its writes may still land
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public SortedSet<ServerId> end(Session session, Runnable close) {
    List<LunSpec> disks =
        targets.online(session.target()).map(PublishedLun::disk).stream().toList();
    try {
      revoke(disks, List.of(session));
    } finally {
      close.run();
    }
    return disks.isEmpty()
        ? new TreeSet<>()
        : revocations.fenceAtPrimaries(disks.get(0).volume().lineage());
  }

  /**
   * Ends the sessions that a volume's access list denies. The logins at unresponsive servers can't
   * be attributed to hosts, so they are all revoked too; allowed hosts log in again.
   *
   * @param silent the servers that haven't listed their sessions
   * @see #end(Session, Runnable)
   */
  public SortedSet<ServerId> end(
      Volume volume, List<Session> sessions, List<ServerId> silent, Runnable close) {
    if (sessions.isEmpty() && !revocations.hasLogins(volume.lineage())) {
      // A closed volume has no takeovers, so it does no harm if its primary doesn't answer.
      return new TreeSet<>();
    }
    List<LunSpec> disks = targets.disksOf(volume.id());
    try {
      revoke(disks, sessions);
    } finally {
      close.run();
    }
    Set<NexusScope> scopes = new HashSet<>(disks.stream().map(LunSpec::nexuses).toList());
    scopes.add(NexusScope.of(volume.lineage(), volume.id()));
    revocations.revokeUnlisted(volume.lineage(), scopes, silent);
    return revocations.fenceAtPrimaries(volume.lineage());
  }

  /**
   * Fences an attachment that is marked as detaching, and closes its connections.
   *
   * @return the servers at which one of its writes may still land
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public SortedSet<ServerId> fence(Volume volume, Attachment attachment) {
    if (!revocations.hasLogins(volume.lineage())) {
      return new TreeSet<>();
    }
    revocations.revokeAttachment(volume.lineage(), attachment.id());
    // Safety doesn't depend on the answers: a silent server's sessions are revoked already.
    drop(volume, attachment.initiator());
    return revocations.fenceAtPrimaries(volume.lineage());
  }

  /**
   * Ends the logins of hosts without an attachment, once the volume's access list keeps them out.
   *
   * @param survey finds the sessions to end; called after all servers have loaded the access list
   * @return the servers at which one of their writes may still land
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public SortedSet<ServerId> fenceUnattached(Volume volume, Supplier<AttachedHosts.Survey> survey) {
    syncAccessLists();
    if (!revocations.hasUnattachedLogins(
        volume.lineage(), NexusScope.of(volume.lineage(), volume.id()))) {
      return new TreeSet<>();
    }
    AttachedHosts.Survey found = survey.get();
    Set<ServerId> silent = new HashSet<>(found.silent());
    for (String initiator :
        found.contacts().stream().map(AttachedHosts.Contact::initiator).distinct().toList()) {
      silent.addAll(drop(volume, initiator));
    }
    return end(volume, List.of(), List.copyOf(silent), () -> {});
  }

  /**
   * Fences all logins to a volume that has just got an import mark, or whose writer has changed.
   * Sessions to its snapshots stay.
   *
   * @return the servers at which one of their writes may still land
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public SortedSet<ServerId> fenceAll(Volume volume) {
    if (!revocations.hasLogins(volume.lineage())) {
      return new TreeSet<>();
    }
    revocations.revokeAll(volume.lineage(), NexusScope.of(volume.lineage(), volume.id()));
    CompletableFuture<?> dropped =
        peers.askAll(servers.get(), DROP_ALL, volume.id(), CATCH_UP_TIMEOUT);
    SortedSet<ServerId> missing = revocations.fenceAtPrimaries(volume.lineage());
    dropped.join();
    return missing;
  }

  /** Closes an initiator's sessions at all servers, and returns those that haven't confirmed it. */
  private Set<ServerId> drop(Volume volume, String initiator) {
    Set<ServerId> silent = new HashSet<>(servers.get());
    silent.removeAll(
        peers
            .askAll(silent, DROP, new Drop(volume.id(), initiator), CATCH_UP_TIMEOUT)
            .join()
            .keySet());
    return silent;
  }

  /**
   * Revokes the sessions' logins. Call this before closing their connections: afterwards, the
   * recorded login may be a newer one.
   */
  private void revoke(List<LunSpec> disks, List<Session> sessions) {
    for (LunSpec disk : disks) {
      List<String> nexuses =
          sessions.stream()
              .filter(session -> session.target().equals(disk.targetName()))
              .flatMap(Disconnects::nexuses)
              .map(disk.nexuses()::name)
              .toList();
      if (!nexuses.isEmpty()) {
        revocations.revoke(disk.volume().lineage(), nexuses);
      }
    }
  }

  /**
   * The possible names of a session's nexus. They depend on whether the volume was multipath at the
   * login.
   */
  private static Stream<String> nexuses(Session session) {
    String port = session.initiator().toLowerCase(Locale.ROOT) + ",i,0x" + session.isid();
    return Stream.of(PortalGroup.COMMON, PortalGroup.of(session.server()))
        .map(group -> new NexusId(port, group).name());
  }

  private static Set<ServerId> primaries(CatalogCache catalogCache, VolumeId lineage) {
    catalogCache.catchUp();
    return catalogCache.map(lineage).stream()
        .map(PackedMap::unpack)
        .flatMap(map -> map.entries().stream())
        .map(PartitionState::primary)
        .collect(Collectors.toSet());
  }
}
