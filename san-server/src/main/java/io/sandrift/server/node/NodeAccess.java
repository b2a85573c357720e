package io.sandrift.server.node;

import io.sandrift.load.task.CheckedClock;
import io.sandrift.server.admin.cluster.ZooKeeperUsers;
import io.sandrift.server.admin.http.Scope;
import io.sandrift.server.admin.http.User;
import io.sandrift.server.admin.http.ValidTokens;
import io.sandrift.server.admin.sso.SingleSignOn;
import io.sandrift.server.hosting.ImportGuard;
import io.sandrift.server.hosting.VolumeGuard;
import io.sandrift.server.hosting.VolumeTargets;
import io.sandrift.server.hosting.fencing.AbandonedLogins;
import io.sandrift.server.hosting.fencing.CacheMarkZnodes;
import io.sandrift.server.hosting.fencing.ExtendedCopyLogins;
import io.sandrift.server.hosting.fencing.LostLogins;
import io.sandrift.server.iscsi.TargetGuard;
import io.sandrift.server.iscsi.access.AccessDefaults;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.AttachmentName;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.node.setup.ChapFiles;
import io.sandrift.server.node.setup.ClusterSecret;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.Locality;
import java.util.List;
import java.util.Objects;

/**
 * Creates and holds a server's access control components: iSCSI authentication, access lists,
 * fencing of old logins, API users and QoS limits. It also holds the iSCSI targets that they
 * protect.
 */
record NodeAccess(
    Authentication authentication,
    AccessDefaults defaults,
    LostLogins lost,
    AbandonedLogins abandoned,
    AccessLists lists,
    ImportMarks imports,
    ZooKeeperUsers users,
    SingleSignOn sso,
    ValidTokens validTokens,
    VolumeTargets targets,
    Qos qos) {

  static NodeAccess open(
      NodeSettings settings,
      StorageStage storage,
      ClusterStage cluster,
      CheckedClock clock,
      CloseableStack parts)
      throws SetupException {
    CatalogCache catalogCache = storage.catalogCache();
    TargetPortals portals = cluster.portals();
    Authentication authentication = ChapFiles.authentication(settings);
    LostLogins lost =
        new LostLogins(
            storage.self(),
            storage.zookeeper(),
            cluster.peers().calls(),
            storage.store().health()::hasHungForLong);
    AbandonedLogins abandoned =
        new AbandonedLogins(storage.zookeeper(), cluster.peers().calls(), lost, clock::earliest);
    byte[] secret = ClusterSecret.find(settings, storage.zookeeper());
    ZooKeeperUsers users = parts.add(new ZooKeeperUsers(storage.zookeeper()));
    SingleSignOn sso =
        parts.add(new SingleSignOn(storage.self(), storage.zookeeper(), secret, clock));
    ValidTokens validTokens = new ValidTokens(users, sso.tokens(), clock);
    AccessLists access =
        parts.add(
            new AccessLists(
                storage.zookeeper(),
                secret,
                settings.get(ServerSettings.ACCESS_OPEN),
                validTokens::hashes));
    ExtendedCopyLogins copies =
        new ExtendedCopyLogins(storage.zookeeper(), cluster.peers().calls());
    VolumeTargets targets =
        new VolumeTargets(
            portals.server(),
            portals.targets(),
            authentication,
            cluster.units(),
            new VolumeTargets.Logins(
                lost,
                abandoned,
                copies,
                CacheMarkZnodes.cachedWrites(storage.zookeeper(), storage.self())),
            access,
            portals::addresses,
            cluster.longWork());
    ImportMarks imports = parts.add(new ImportMarks(storage.zookeeper()));
    Qos qos =
        parts.add(
            new Qos(
                catalogCache::volumeOfTarget,
                catalogCache::volume,
                storage.zookeeper(),
                cluster.peers().calls(),
                () -> cluster.servers().stream().filter(id -> !id.equals(storage.self())).toList(),
                (volume, initiator) ->
                    (Locality.chosenFor(volume) == Locality.AUTO
                            && AttachmentName.isOwnClient(initiator))
                        || imports.cached(volume.id()).isPresent()
                        || access.isPass(volume.id(), initiator)));
    return new NodeAccess(
        authentication,
        AccessDefaults.of(settings.get(ServerSettings.ACCESS_OPEN), authentication, secret),
        lost,
        abandoned,
        access,
        imports,
        users,
        sso,
        validTokens,
        targets,
        qos);
  }

  TargetGuard guard() {
    return new ImportGuard(
        new VolumeGuard(lists, targets::idOf, authentication), imports, lists, targets::idOf);
  }

  /** See {@link io.sandrift.server.iscsi.access.AccessList#admitsOneHost}. Doesn't block. */
  boolean admitsOneHost(String target) {
    return targets.idOf(target).filter(volume -> lists.of(volume).admitsOneHost()).isPresent();
  }

  /** The volume name prefixes to which API users are restricted. */
  List<String> prefixes() {
    return users.list().stream()
        .map(User::scope)
        .filter(Objects::nonNull)
        .map(Scope::prefix)
        .toList();
  }
}
