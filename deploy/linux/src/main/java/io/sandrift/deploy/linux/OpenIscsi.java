package io.sandrift.deploy.linux;

import io.sandrift.deploy.linux.IscsiRecords.Owner;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects volumes with the kernel's iSCSI initiator, by running the machine's own iscsiadm and
 * multipathd. Each volume has its own iface, which holds the initiator name of its attachment. It
 * runs no discovery, sets up no automatic login at boot, and leaves the sessions and records of
 * other storage alone.
 */
public final class OpenIscsi implements HostDisks {

  public static final int MAX_PATHS = 4;

  private static final Logger LOG = LoggerFactory.getLogger(OpenIscsi.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(45);
  private static final int MIN_RECOVERY_SECONDS = 15;
  private static final int NO_SUCH_RECORD = 21;

  /** Without multipath, I/O waits for the cluster instead of failing. A fence ends the wait. */
  private static final String RECONNECT_SECONDS = "86400";

  private final Host host;
  private final IscsiSessions sessions;
  private final IscsiRecords records;

  public OpenIscsi(Host host) {
    this.host = host;
    this.records = new IscsiRecords(host);
    this.sessions = new IscsiSessions(host);
  }

  /** Returns what the node lacks for using volumes. */
  public Optional<String> problem() {
    Host.Result version = iscsiadm("--version");
    return version.exitCode() == 0 ? Optional.empty() : Optional.of(version.errors().strip());
  }

  public boolean hasMultipath() {
    return multipathd("show", "daemon").exitCode() == 0;
  }

  @Override
  public void repairOldRecords() {
    records.hideIfaces();
  }

  @Override
  public void claim(String key, Login login) {
    if (records.hasIface(key) && records.ownerOf(key).isEmpty()) {
      records.writeIface(key, login.initiator(), Owner.of(login));
    }
  }

  @Override
  public Disk connect(String key, Login login, String secret) {
    boolean usesMap = login.multipath() && hasMultipath();
    if (login.multipath() && !usesMap) {
      throw HostFailure.permanent(
          "the volume is multipath, and multipathd doesn't run on this node; start it, or use a class without multipath");
    }
    List<String> earlier =
        sessions.matching(key::equals).stream().map(IscsiSessions.Session::number).toList();
    boolean isNew = of(key, Owner.of(login)).isEmpty();
    if (isNew) {
      removeFormerMap(login);
    }
    logIn(key, login, secret, usesMap ? MAX_PATHS : 1);
    KernelWait.until(
        "the disk of " + login.target() + " to appear",
        () ->
            of(key).stream()
                .noneMatch(session -> session.isUp() && sessions.wwid(session.device()).isEmpty()));
    requireExpectedDisk(key, login, earlier, isNew);
    if (usesMap) {
      KernelWait.until("multipathd to make a map of " + login.wwid(), () -> addToMap(of(key)));
    }
    if (of(key).stream()
        .anyMatch(session -> sessions.recoverySeconds(session) < MIN_RECOVERY_SECONDS)) {
      // A repeated call may find the disk mounted.
      if (isNew) {
        disconnect(key);
      }
      throw HostFailure.permanent(
          "multipathd gives up a path after less than "
              + MIN_RECOVERY_SECONDS
              + " s, so a late write could land; add Sandrift's device section from docs/tasks/mounting.md to this node's /etc/multipath.conf");
    }
    return find(key)
        .orElseThrow(
            () -> HostFailure.temporary("the session to " + login.target() + " has ended"));
  }

  @Override
  public Optional<Disk> find(String key) {
    List<IscsiSessions.Session> paths = of(key);
    return paths.isEmpty() ? Optional.empty() : Optional.of(disk(paths));
  }

  @Override
  public List<Disk> all() {
    return sessions.matching(iface -> iface.matches("sandrift-[0-9a-f]{20}")).stream()
        .map(IscsiSessions.Session::iface)
        .distinct()
        .flatMap(key -> find(key).stream())
        .toList();
  }

  @Override
  public void rescan(Disk disk) {
    records.restoreIface(disk.key());
    List<IscsiSessions.Session> paths = of(disk.key());
    paths.forEach(
        path ->
            iscsiadm("-m", "session", "-r", path.number(), "--rescan")
                .require("rescan " + disk.target()));
    map(paths)
        .ifPresent(
            map -> multipathd("resize", "map", map).require("resize the multipath map " + map));
  }

  /**
   * Whenever multipathd takes a path out of a map, it turns the map's queueing on again. So the
   * paths leave the map first. The sessions end last, because a repeated call finds the map by
   * them.
   */
  @Override
  public void cutOff(Disk disk) {
    List<IscsiSessions.Session> paths = of(disk.key());
    keepOwner(disk.key(), paths);
    KernelWait.until(
        "multipathd to release the paths of " + disk.target(), () -> removeFromMap(paths));
    KernelWait.until(
        "multipathd to fail the I/O of " + disk.target(),
        () -> mapByWwid(paths).map(this::abandon).orElse(true));
    paths.forEach(this::logOut);
  }

  @Override
  public void disconnect(String key) {
    List<IscsiSessions.Session> paths = of(key);
    Optional<Owner> owner = ownerOf(key);
    for (IscsiSessions.Session path : paths) {
      if (records.ownerOf(key).isEmpty()
          && !isNamedFor(key, path.target())
          && sessions.isHeld(path.device())) {
        throw HostFailure.permanent(
            "%s may be another volume, and its disk is held; end what 'lsblk /dev/%s' shows"
                .formatted(path.target(), path.device()));
      }
    }
    keepOwner(key, paths);
    find(key)
        .filter(disk -> !disk.device().isEmpty())
        .ifPresent(disk -> host.run("blockdev", "--flushbufs", disk.path()));
    map(paths)
        .ifPresent(
            map -> {
              multipathd("disablequeueing", "map", map);
              multipathd("del", "map", map).require("remove the multipath map " + map);
            });
    paths.forEach(this::logOut);
    removeRecords(key, owner, paths.stream().map(IscsiSessions.Session::portal).toList());
  }

  /**
   * @param portals its own, in case another cluster's volume of the same name is logged in
   */
  private void removeRecords(String key, Optional<Owner> owner, List<String> portals) {
    if (!records.hasIface(key)) {
      return;
    }
    records.restoreIface(key);
    List<IscsiSessions.Session> others = sessions.matching(key::equals);
    for (String target : records.targetsOf(key)) {
      if (owner.map(own -> own.target().equals(target)).orElse(isNamedFor(key, target))) {
        List<String> used =
            others.stream()
                .filter(other -> other.target().equals(target))
                .map(IscsiSessions.Session::portal)
                .toList();
        List<String> delete = List.of("-m", "node", "-T", target, "-I", key, "-o", "delete");
        String action = "remove the node records of " + target;
        if (used.isEmpty()) {
          tolerant(iscsiadm(delete, List.of()), action);
        } else {
          portals.stream()
              .filter(portal -> !used.contains(portal))
              .forEach(portal -> tolerant(iscsiadm(delete, List.of("-p", portal)), action));
        }
      }
    }
    // Without the iface, iscsiadm can't manage the other storage that is bound to it.
    if (others.isEmpty() && records.targetsOf(key).isEmpty()) {
      records.deleteIface(key);
    }
  }

  /** Ends the new paths that show another disk. Earlier sessions may be mounted, and anybody's. */
  private void requireExpectedDisk(String key, Login login, List<String> earlier, boolean isNew) {
    List<IscsiSessions.Session> wrong =
        of(key, new Owner(login.target(), "")).stream()
            .filter(path -> !earlier.contains(path.number()))
            .filter(path -> path.isUp() && !sessions.wwid(path.device()).equals(login.wwid()))
            .toList();
    if (wrong.isEmpty()) {
      return;
    }
    String shown = sessions.wwid(wrong.get(0).device());
    wrong.forEach(this::logOut);
    if (isNew) {
      disconnect(key);
    }
    throw HostFailure.permanent(
        "target %s shows the disk %s, and not %s; check that its portal belongs to this cluster"
            .formatted(login.target(), shown, login.wwid()));
  }

  /**
   * A fenced pod may hold its map open. New paths would join that map, and let the pod write again.
   */
  private void removeFormerMap(Login login) {
    sessions.mapNamed(login.wwid()).ifPresent(map -> multipathd("del", "map", map));
    if (sessions.mapNamed(login.wwid()).isPresent()) {
      throw HostFailure.permanent(
          "an earlier pod still holds the multipath map of "
              + login.wwid()
              + "; the volume is mounted when that pod is gone");
    }
  }

  /**
   * Returns whether all connected paths are in a map. Debian's multipathd takes only disks that it
   * was told of.
   */
  private boolean addToMap(List<IscsiSessions.Session> paths) {
    List<String> outside =
        paths.stream()
            .filter(path -> path.isUp() && sessions.mapOf(path.device()).isEmpty())
            .map(IscsiSessions.Session::device)
            .toList();
    for (String device : outside) {
      besideMultipathd("multipath", "-a", "/dev/" + device);
      multipathd("add", "path", device);
    }
    return outside.isEmpty() && map(paths).isPresent();
  }

  /** Returns whether no path is in a map. */
  private boolean removeFromMap(List<IscsiSessions.Session> paths) {
    paths.stream()
        .filter(path -> sessions.mapOf(path.device()).isPresent())
        .forEach(path -> multipathd("del", "path", path.device()));
    return map(paths).isEmpty();
  }

  /** Returns whether the map's I/O fails from now on, and the map goes with its last user. */
  private boolean abandon(String map) {
    return multipathd("disablequeueing", "map", map).exitCode() == 0
        && besideMultipathd("dmsetup", "remove", "--deferred", map).exitCode() == 0;
  }

  private Optional<String> mapByWwid(List<IscsiSessions.Session> paths) {
    return paths.stream()
        .flatMap(path -> sessions.mapNamed(sessions.wwid(path.device())).stream())
        .findAny();
  }

  private void logIn(String key, Login login, String secret, int paths) {
    Owner owner = Owner.of(login);
    List<String> present = of(key, owner).stream().map(IscsiSessions.Session::portal).toList();
    if (present.isEmpty()) {
      // An earlier attachment's records would keep the iface's former name.
      removeRecords(key, records.ownerOf(key).or(() -> Optional.of(owner)), login.portals());
      // On a new machine, this creates the directory of the ifaces.
      iscsiadm("-m", "iface");
    } else {
      records.restoreIface(key);
    }
    records.writeIface(key, login.initiator(), owner);
    // A discovery through an earlier version's iface may have replaced these records.
    present.forEach(
        portal ->
            tolerant(
                configure(node(key, login, portal), login, secret),
                "set the node record of " + login.target()));
    int count = present.size();
    Optional<HostFailure> failure = Optional.empty();
    for (String portal : login.portals()) {
      if (count < paths && !present.contains(portal)) {
        try {
          requireNoOtherDisk(key, login, portal);
          logIn(node(key, login, portal), login, secret);
          count++;
        } catch (HostFailure refusal) {
          LOG.warn("No login at {}: {}", portal, refusal.getMessage());
          failure = Optional.of(refusal);
        }
      }
    }
    if (count == 0) {
      throw failure.orElseGet(() -> HostFailure.permanent("the publish context names no portal"));
    }
  }

  /** Our node record would replace that session's. */
  private void requireNoOtherDisk(String key, Login login, String portal) {
    for (IscsiSessions.Session other : of(key, new Owner(login.target(), ""))) {
      if (other.portal().equals(portal)) {
        throw HostFailure.permanent(
            "a session to %s at %s shows the disk %s; if nothing uses it, run 'iscsiadm -m session -r %s --logout'"
                .formatted(login.target(), portal, sessions.wwid(other.device()), other.number()));
      }
    }
  }

  private static List<String> node(String key, Login login, String portal) {
    return List.of("-m", "node", "-T", login.target(), "-p", portal, "-I", key);
  }

  private void logIn(List<String> node, Login login, String secret) {
    iscsiadm(node, List.of("-o", "new")).require("create the node record of " + login.target());
    configure(node, login, secret).require("set the node record of " + login.target());
    iscsiadm(node, List.of("--login")).require("log in to " + login.target());
  }

  private Host.Result configure(List<String> node, Login login, String secret) {
    String placeholder = "secret-of-" + login.chapUser();
    List<String> settings = new ArrayList<>(List.of("-o", "update"));
    BiConsumer<String, String> set =
        (name, value) -> settings.addAll(List.of("-n", name, "-v", value));
    set.accept("node.startup", "manual");
    // A new record inherits these from the node's iscsid.conf, which may be set for other storage.
    set.accept("node.session.scan", "auto");
    set.accept("node.session.nr_sessions", "1");
    set.accept("node.session.auth.username_in", "");
    set.accept("node.session.auth.password_in", "");
    set.accept("node.session.initial_login_retry_max", "2");
    set.accept(
        "node.session.timeo.replacement_timeout",
        login.multipath() ? Integer.toString(MIN_RECOVERY_SECONDS) : RECONNECT_SECONDS);
    set.accept("node.conn[0].timeo.noop_out_interval", "5");
    set.accept("node.session.auth.authmethod", secret.isEmpty() ? "None" : "CHAP");
    if (!secret.isEmpty()) {
      set.accept("node.session.auth.username", login.chapUser());
      set.accept("node.session.auth.password", placeholder);
    }
    Host.Result result = iscsiadm(node, settings);
    if (!secret.isEmpty()) {
      records.fillIn(login.target(), placeholder, secret);
    }
    return result;
  }

  private void logOut(IscsiSessions.Session session) {
    records.restoreIface(session.iface());
    tolerant(
        iscsiadm("-m", "session", "-r", session.number(), "--logout"),
        "log out of " + session.target());
  }

  /** A map may also hold a single path, which can't be mounted then. */
  private Disk disk(List<IscsiSessions.Session> paths) {
    IscsiSessions.Session first = paths.get(0);
    String device =
        paths.stream()
            .flatMap(path -> sessions.mapOf(path.device()).stream())
            .findAny()
            .orElse(first.device());
    return new Disk(
        first.iface(),
        first.initiator(),
        first.target(),
        paths.stream().map(IscsiSessions.Session::portal).toList(),
        device,
        paths.stream().anyMatch(IscsiSessions.Session::isUp));
  }

  private Optional<String> map(List<IscsiSessions.Session> paths) {
    return paths.stream()
        .flatMap(path -> sessions.mapOf(path.device()).stream())
        .findAny()
        .map(sessions::nameOfMap);
  }

  private List<IscsiSessions.Session> of(String key) {
    return ownerOf(key).map(owner -> of(key, owner)).orElse(List.of());
  }

  /** A session has no WWID until the kernel has scanned it. */
  private List<IscsiSessions.Session> of(String key, Owner owner) {
    return sessions.matching(key::equals).stream()
        .filter(path -> path.target().equals(owner.target()))
        .filter(
            path ->
                owner.wwid().isEmpty()
                    || List.of("", owner.wwid()).contains(sessions.wwid(path.device())))
        .toList();
  }

  /**
   * An iface of version 0.4 names no owner. Its oldest session tells it, since that login made the
   * iface, and that version refused to log in beside another disk.
   */
  private Optional<Owner> ownerOf(String key) {
    return records
        .ownerOf(key)
        .or(
            () ->
                sessions.matching(key::equals).stream()
                    .filter(path -> path.target().startsWith(VolumeName.TARGET_PREFIX))
                    .findFirst()
                    .map(path -> new Owner(path.target(), sessions.wwid(path.device()))));
  }

  /** A target has its volume's name, unless a volume was renamed. */
  private static boolean isNamedFor(String key, String target) {
    return key.endsWith(ShortHash.of(target.replace(VolumeName.TARGET_PREFIX, "")));
  }

  /** Once these paths have ended, another session would be the oldest. */
  private void keepOwner(String key, List<IscsiSessions.Session> paths) {
    if (!paths.isEmpty() && records.ownerOf(key).isEmpty()) {
      ownerOf(key).ifPresent(owner -> records.writeIface(key, paths.get(0).initiator(), owner));
    }
  }

  private static void tolerant(Host.Result result, String action) {
    if (result.exitCode() != NO_SUCH_RECORD) {
      result.require(action);
    }
  }

  private Host.Result iscsiadm(String... arguments) {
    return iscsiadm(List.of(), List.of(arguments));
  }

  private Host.Result iscsiadm(List<String> record, List<String> arguments) {
    return host.runInNamespacesOf(
        "iscsid",
        TIMEOUT,
        Stream.of(List.of("iscsiadm"), record, arguments).flatMap(List::stream).toList());
  }

  private Host.Result besideMultipathd(String... command) {
    return host.runInNamespacesOf("multipathd", TIMEOUT, List.of(command));
  }

  private Host.Result multipathd(String... arguments) {
    return host.runInNamespacesOf(
        "multipathd",
        TIMEOUT,
        Stream.concat(Stream.of("multipathd"), Stream.of(arguments)).toList());
  }
}
