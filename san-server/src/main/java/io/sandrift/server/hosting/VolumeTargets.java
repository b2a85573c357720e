package io.sandrift.server.hosting;

import io.netty.channel.EventLoop;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Daemons;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.block.Route;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.hosting.cache.CacheMarker;
import io.sandrift.server.hosting.cache.CachedWrites;
import io.sandrift.server.hosting.fencing.AbandonedLogins;
import io.sandrift.server.hosting.fencing.ExtendedCopyLogins;
import io.sandrift.server.hosting.fencing.LostLogins;
import io.sandrift.server.hosting.lun.LogicalUnits;
import io.sandrift.server.iscsi.Host;
import io.sandrift.server.iscsi.NexusOpener;
import io.sandrift.server.iscsi.OpenedNexus;
import io.sandrift.server.iscsi.PresentedTargets;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.TargetServer;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.AttachmentName;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.net.Trace;
import io.sandrift.server.scsi.copy.DiskDirectory;
import io.sandrift.server.scsi.copy.DiskDirectory.CopyDisk;
import io.sandrift.server.scsi.disk.DiskDeviceServer;
import io.sandrift.server.scsi.spc.DeviceIdentification;
import io.sandrift.server.scsi.spc.DiskIdentity;
import io.sandrift.server.scsi.task.AdditionalSense;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.placement.HomeServer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Presents volumes and published snapshots as iSCSI targets: one target for each, whose LUN 0 is a
 * SCSI disk. It connects each login to its volume's data path, after fencing the host's earlier
 * logins.
 */
public final class VolumeTargets implements LunPresenter {

  /** For commands that take long, such as EXTENDED COPY. */
  private static final int WORK_THREADS = 4;

  /** A command has one step waiting at most, so this is more than all sessions' commands. */
  private static final int MAX_WAITING_STEPS = 65_536;

  /**
   * How long the first logins to a volume wait for its shared SCSI state, such as reservations.
   * Commands get BUSY until that state is known.
   */
  static final Duration LUN_STATE_TIMEOUT = Duration.ofSeconds(5);

  /** The records of logins that are lost, abandoned, used by a copy between volumes, or cached. */
  public record Logins(
      LostLogins lost, AbandonedLogins abandoned, ExtendedCopyLogins copies, CachedWrites cached) {}

  private record Presented(
      PublishedLun online, Function<PublishedLun, CompletableFuture<?>> opener) {

    CompletableFuture<?> open() {
      return opener.apply(online);
    }
  }

  /**
   * The logical unit of a disk that is open.
   *
   * @param known see {@link #LUN_STATE_TIMEOUT}
   */
  private record Unit(
      OpenLun open, DiskDeviceServer disk, CompletableFuture<Void> known, CacheMarker marker) {}

  private final TargetServer server;
  private final PresentedTargets targets;
  private final Authentication authentication;
  private final LogicalUnits units;
  private final LostLogins lost;
  private final AbandonedLogins abandoned;
  private final ExtendedCopyLogins copies;
  private final CachedWrites cached;
  private final AccessLists access;
  private final Supplier<List<String>> portals;
  private final Map<String, Presented> presented = new ConcurrentHashMap<>();

  /** The names of the presented targets of each volume and its snapshots. */
  private final Map<VolumeId, Set<String>> targetNames = new ConcurrentHashMap<>();

  private final Map<VolumeId, Unit> openUnits = new ConcurrentHashMap<>();
  private final Executor work;

  /**
   * @param targets those that the server presents
   * @param authentication what initiators must prove, unless a volume has CHAP users of its own
   * @param portals where initiators reach the server, {@code host:port}
   * @param work see {@link #longWork}
   */
  public VolumeTargets(
      TargetServer server,
      PresentedTargets targets,
      Authentication authentication,
      LogicalUnits units,
      Logins logins,
      AccessLists access,
      Supplier<List<String>> portals,
      Executor work) {
    this.server = server;
    this.targets = targets;
    this.authentication = authentication;
    this.units = units;
    this.lost = logins.lost();
    this.abandoned = logins.abandoned();
    this.copies = logins.copies();
    this.cached = logins.cached();
    this.access = access;
    this.portals = portals;
    this.work = work;
  }

  /**
   * Creates the thread pool that runs the steps of long commands. Shut it down after the target
   * server, or steps would be dropped silently.
   */
  public static ExecutorService longWork() {
    ThreadPoolExecutor threads = Daemons.pool("scsi-work", WORK_THREADS, MAX_WAITING_STEPS);
    threads.setRejectedExecutionHandler(new ThreadPoolExecutor.CallerRunsPolicy());
    return threads;
  }

  @Override
  public void present(PublishedLun online, Function<PublishedLun, CompletableFuture<?>> opener) {
    Presented target = new Presented(online, opener);
    presented.put(online.disk().targetName(), target);
    targetNames.merge(
        online.disk().volume().id(),
        Set.of(online.disk().targetName()),
        (known, added) ->
            Stream.concat(known.stream(), added.stream()).collect(Collectors.toSet()));
    publish(
        online.disk(),
        new NexusOpener() {
          @Override
          public CompletableFuture<?> openVolume() {
            return use(target);
          }

          @Override
          public CompletableFuture<OpenedNexus> open(
              NexusId nexus, Host host, Trace trace, EventLoop loop, Runnable onFenced) {
            return use(target)
                .thenCompose(
                    unit ->
                        opening(unit.open(), unit.disk())
                            .open(nexus, host, trace, loop, onFenced)
                            .thenCombine(unregisterReadOnlyHosts(unit), (opened, known) -> opened));
          }
        });
  }

  /** Earlier versions let read-only attachments register and reserve. */
  private static CompletableFuture<Void> unregisterReadOnlyHosts(Unit unit) {
    return unit.open().disk().isSnapshot()
        ? unit.known()
        : unit.known().thenCompose(known -> unit.disk().unregister(AttachmentName::isReadOnly));
  }

  /** Opens the disk if it is closed. */
  private CompletableFuture<Unit> use(Presented target) {
    Supplier<Optional<Unit>> open =
        () -> unit(target.online().disk()).filter(unit -> unit.open().use());
    return open.get()
        .map(CompletableFuture::completedFuture)
        .orElseGet(
            () ->
                target
                    .open()
                    .thenApply(
                        opened ->
                            open.get()
                                .orElseThrow(
                                    () ->
                                        new UnavailableException(
                                            "the volume was closed meanwhile"))));
  }

  private Optional<Unit> unit(LunSpec disk) {
    return Optional.ofNullable(openUnits.get(disk.id()));
  }

  @Override
  public CompletableFuture<?> closed(LunSpec disk) {
    Unit unit = openUnits.get(disk.id());
    forget(disk);
    return unit == null ? CompletableFuture.completedFuture(null) : unit.marker().close();
  }

  private void forget(LunSpec disk) {
    openUnits.remove(disk.id());
    units.close(disk.id());
  }

  @Override
  public void opened(OpenLun opened) {
    LunSpec disk = opened.disk();
    DiskDeviceServer device =
        new DiskDeviceServer(
            DiskIdentity.of(disk.id().value(), disk.targetName()),
            opened.device(),
            disk.volume().fixed().blockBytes(),
            units.open(disk.id(), disk.unitName(), lost.fence(opened.lineage(), disk.nexuses())),
            work);
    if (disk.volume().status().mayHaveHadNoCache()) {
      device.noteOtherCacheMode();
    }
    device.cacheBy(CacheMode.of(disk.volume().live()));
    CacheMarker marker =
        cached.marker(
            disk.volume(),
            () ->
                unit(disk)
                    .filter(unit -> unit.disk().equals(device))
                    .map(unit -> device.cacheMode()),
            () -> {
              CompletableFuture<IoStatus> flushed = new CompletableFuture<>();
              opened.device().flush(flushed::complete);
              return flushed;
            });
    device.cacheUnder(marker::use);
    Unit unit = new Unit(opened, device, units.whenKnown(disk.id(), LUN_STATE_TIMEOUT), marker);
    openUnits.put(disk.id(), unit);
    settleMarks(unit);
  }

  private static void settleMarks(Unit unit) {
    if (!unit.open().disk().isSnapshot()) {
      unit.marker().settle();
    }
  }

  private void publish(LunSpec disk, NexusOpener opening) {
    targets.publish(
        new Target(
            disk.targetName(),
            disk.name(),
            disk.volume().fixed().serviceClass(),
            authentication,
            opening,
            disk.volume().live().multipath()));
  }

  private NexusOpener opening(OpenLun opened, DiskDeviceServer disk) {
    return (nexus, host, trace, loop, onFenced) -> {
      String inLineage = opened.disk().nexuses().name(nexus.name());
      VolumeId lineage = opened.volume().lineage();
      CompletableFuture<Boolean> wasLost = lost.wasLost(lineage, inLineage);
      CompletableFuture<Void> fenced = abandoned.fenceBeforeLogin(opened.lineage(), inLineage);
      CompletableFuture<OpenLun.NexusDevice> opening =
          opened.open(nexus.name(), new SessionLease(host.lease()), trace, loop, onFenced);
      CompletableFuture<Boolean> mayWrite =
          opening.thenCompose(its -> confirmLogin(opened.disk(), nexus.initiatorName()));
      return afterBoth(
              CompletableFuture.allOf(fenced, mayWrite)
                  .thenCompose(both -> copies.endOrphans(lineage)),
              opening,
              loop)
          .thenCombine(
              wasLost,
              (its, isAfterLoss) -> {
                CopyDisks others =
                    new CopyDisks(
                        new ExtendedCopyHost(
                            host,
                            mayWrite.join(),
                            ExtendedCopyLogins.Login.of(lineage, its.way().login()),
                            loop,
                            copies,
                            volume -> access.confirmAgainstMark(volume, nexus.initiatorName())));
                StripedDevice device = mayWrite.join() ? its.device() : its.device().readOnly();
                return new OpenedNexus(
                    disk.by(device, others, attentions(opened, isAfterLoss), its.release()),
                    its.release());
              });
    };
  }

  /** Completes with whether the initiator may write, and fails if it may not log in. */
  private CompletableFuture<Boolean> confirmLogin(LunSpec disk, String initiator) {
    VolumeId volume = disk.volume().id();
    CompletableFuture<Boolean> byList = access.confirmLogin(volume, initiator);
    return disk.isSnapshot()
        ? byList
        : byList.thenCombine(access.confirmAgainstMark(volume, initiator), Boolean::logicalAnd);
  }

  /**
   * @param wasLost whether the nexus's last login was lost with its server, and with it the unit
   *     attentions that were pending there
   */
  private static Set<AdditionalSense> attentions(OpenLun disk, boolean wasLost) {
    Set<AdditionalSense> attentions = EnumSet.noneOf(AdditionalSense.class);
    if (wasLost) {
      attentions.add(AdditionalSense.I_T_NEXUS_LOSS_OCCURRED);
    }
    if (disk.wasRolledBackLately()) {
      attentions.add(AdditionalSense.NOT_READY_TO_READY_CHANGE_MEDIUM_MAY_HAVE_CHANGED);
    }
    return attentions;
  }

  /**
   * Waits for the fence and the opening, which run in parallel since both may wait for the same
   * unresponsive server. Releases the nexus if the fence fails.
   */
  private static CompletableFuture<OpenLun.NexusDevice> afterBoth(
      CompletableFuture<Void> fenced,
      CompletableFuture<OpenLun.NexusDevice> opening,
      EventLoop loop) {
    return opening.thenCompose(
        its ->
            fenced
                .whenComplete(
                    (nothing, failure) -> {
                      if (failure != null) {
                        loop.execute(its.release());
                      }
                    })
                .thenApply(nothing -> its));
  }

  @Override
  public void changed(LunSpec before, LunSpec now) {
    String target = now.targetName();
    if (now.volume().live().multipath() != before.volume().live().multipath()
        || !now.volume().fixed().serviceClass().equals(before.volume().fixed().serviceClass())) {
      publish(now, Objects.requireNonNull(targets.find(target), target).opening());
    }
    CacheMode mode = CacheMode.of(now.volume().live());
    // This server may skip a change that was undone at once, and a server of 0.8 records none.
    unit(now)
        .map(Unit::disk)
        .filter(disk -> now.volume().status().mayHaveHadNoCache() || disk.cacheMode() != mode)
        .ifPresent(DiskDeviceServer::noteOtherCacheMode);
    unit(now)
        .filter(unit -> unit.disk().cacheMode() != mode)
        .ifPresent(
            unit -> {
              unit.disk().cacheBy(mode);
              settleMarks(unit);
            });
    if (now.sizeBytes() > before.sizeBytes()) {
      unit(now).ifPresent(unit -> unit.disk().capacityChanged());
    }
  }

  @Override
  public void rolledBack(OpenLun open) {
    unit(open.disk()).orElseThrow().disk().copyBy(open.device());
  }

  @Override
  public CompletableFuture<Void> withdraw(LunSpec disk) {
    String target = disk.targetName();
    targets.withdraw(target);
    presented.remove(target);
    targetNames.computeIfPresent(
        disk.volume().id(),
        (volume, known) -> {
          Set<String> left = new HashSet<>(known);
          left.remove(target);
          return left.isEmpty() ? null : left;
        });
    forget(disk);
    return server.dropSessions(
        target,
        disk.isSnapshot() ? "the snapshot is published no longer" : "the volume was deleted");
  }

  @Override
  public List<String> urls(LunSpec disk) {
    return portals.get().stream()
        .map(portal -> "iscsi://" + portal + "/" + disk.targetName() + "/0")
        .toList();
  }

  /** By volume, the hosts here that have been writing for longer than this without a flush. */
  public Map<String, List<String>> hostsWithoutFlush(Duration time) {
    Map<String, List<String>> hosts = new TreeMap<>();
    for (Unit unit : openUnits.values()) {
      List<String> its = unit.disk().hostsWithoutFlush(time);
      if (!its.isEmpty()) {
        hosts.put(unit.open().volume().name().value(), its);
      }
    }
    return hosts;
  }

  /** The id of the lineage behind a target, if it is presented. */
  public Optional<VolumeId> lineageOf(String target) {
    return online(target).map(disk -> disk.volume().lineage());
  }

  /** The server at which a target's sessions belong, if there is one. */
  public Optional<ServerId> homeServerOf(String target, HostedLineages lineages) {
    Volume volume = online(target).map(disk -> disk.volume()).orElse(null);
    if (volume == null) {
      return Optional.empty();
    }
    return lineages
        .hosted(volume.lineage())
        .map(HostedLineage::spec)
        .or(() -> lineages.known().find(volume.lineage()).map(KnownLineage::spec))
        .filter(spec -> HomeServer.attractsSessions(spec.locality(), spec.partitions()))
        .flatMap(spec -> lineages.mapOf(spec.id()))
        .flatMap(map -> HomeServer.of(map.entries()));
  }

  /** See {@link LostLogins#serverOf}. A target that isn't presented has no logins. */
  public CompletableFuture<Optional<ServerId>> serverOfLogin(String target, String nexus) {
    return online(target)
        .map(PublishedLun::disk)
        .map(disk -> lost.serverOf(disk.volume().lineage(), disk.nexuses().name(nexus)))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
  }

  /**
   * Whether a nexus that is logged in here has a persistent reservation key that is registered for
   * this target port only.
   */
  public boolean isRegistered(String target, NexusId nexus) {
    return online(target)
        .flatMap(lun -> unit(lun.disk()))
        .filter(unit -> unit.disk().isRegistered(nexus))
        .isPresent();
  }

  /** Whether a nexus holds a target with RESERVE. */
  public boolean holdsReserve(String target, NexusId nexus) {
    return online(target)
        .flatMap(lun -> unit(lun.disk()))
        .filter(unit -> unit.disk().holdsReserve(nexus))
        .isPresent();
  }

  /** The disks of a volume and of its published snapshots. */
  List<LunSpec> disksOf(VolumeId volume) {
    return targetNames.getOrDefault(volume, Set.of()).stream()
        .flatMap(target -> online(target).stream())
        .map(PublishedLun::disk)
        .filter(disk -> disk.volume().id().equals(volume))
        .toList();
  }

  /** The sessions at this server to a volume and to its published snapshots. */
  List<Session> sessionsOf(VolumeId volume) {
    return disksOf(volume).stream()
        .flatMap(disk -> server.sessionsOf(disk.targetName()).stream())
        .toList();
  }

  /** The sessions at this server to a volume, without those to its snapshots. */
  List<Session> sessionsOfVolumeAlone(VolumeId volume) {
    return disksOf(volume).stream()
        .filter(disk -> !disk.isSnapshot())
        .flatMap(disk -> server.sessionsOf(disk.targetName()).stream())
        .toList();
  }

  Optional<PublishedLun> online(String target) {
    return Optional.ofNullable(presented.get(target)).map(Presented::online);
  }

  /** The id of the volume that a target shows, or shows a snapshot of, if it is presented. */
  public Optional<VolumeId> idOf(String target) {
    return online(target).map(disk -> disk.volume().id());
  }

  /**
   * How many requests of a session each server has answered.
   *
   * @param self this server
   */
  public Map<ServerId, Long> operations(String target, String nexus, ServerId self) {
    Route route =
        online(target)
            .flatMap(PublishedLun::opened)
            .flatMap(open -> open.route(nexus))
            .orElse(null);
    if (route == null) {
      return Map.of();
    }
    Map<ServerId, Long> operations = new HashMap<>(route.remoteOperations());
    operations.merge(self, route.localOperations(), Long::sum);
    return operations;
  }

  /** The other disks that a host's EXTENDED COPY may name: those that it could log in to. */
  private final class CopyDisks implements DiskDirectory {

    private final ExtendedCopyHost host;

    CopyDisks(ExtendedCopyHost host) {
      this.host = host;
    }

    @Override
    public Optional<CopyDisk> find(int type, byte[] designator) {
      return openUnits.values().stream()
          .filter(
              unit ->
                  unit.disk().isDesignatedBy(type, designator)
                      && host.mayUse(unit.open().disk())
                      && unit.known().isDone()
                      && unit.open().use())
          .map(unit -> host.disk(unit.open(), unit.disk()))
          .findAny();
    }

    @Override
    public boolean beginOpening(int type, byte[] designator) {
      for (Presented target : presented.values()) {
        if (DeviceIdentification.designates(target.online().disk().id().value(), type, designator)
            && host.mayUse(target.online().disk())) {
          target.open();
          return true;
        }
      }
      return false;
    }
  }
}
