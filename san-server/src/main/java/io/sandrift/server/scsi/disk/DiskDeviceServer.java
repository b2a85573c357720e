package io.sandrift.server.scsi.disk;

import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.scsi.copy.CopyResults;
import io.sandrift.server.scsi.copy.DiskDirectory;
import io.sandrift.server.scsi.copy.ThirdPartyCopyPage;
import io.sandrift.server.scsi.reservation.Access;
import io.sandrift.server.scsi.reservation.Registrant;
import io.sandrift.server.scsi.sbc.BlockLimits;
import io.sandrift.server.scsi.sbc.BlockUnit;
import io.sandrift.server.scsi.spc.DeviceIdentification;
import io.sandrift.server.scsi.spc.DiskIdentity;
import io.sandrift.server.scsi.spc.VitalProductData;
import io.sandrift.server.scsi.task.AdditionalSense;
import io.sandrift.server.scsi.task.DeviceServer;
import io.sandrift.server.scsi.task.HostKind;
import io.sandrift.server.scsi.task.Nexus;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.server.scsi.task.NexusListener;
import io.sandrift.server.scsi.unit.SharedUnit;
import io.sandrift.server.scsi.unit.UnitChanges.Outcome;
import io.sandrift.server.scsi.unit.UnitEvent;
import io.sandrift.server.scsi.unit.UnitRules;
import io.sandrift.server.scsi.unit.UnitState;
import io.sandrift.volume.catalog.CacheMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The SCSI device server that presents a volume as a disk at LUN 0. It attaches the sessions'
 * nexuses, and holds what they share at this server. Any thread may call; the shared state is
 * small, and either immutable or thread-safe.
 */
public final class DiskDeviceServer implements DeviceServer {

  private record IncomingCopy(NexusId nexus, NexusListener aborts) {}

  private final DiskIdentity identity;
  private final SharedUnit shared;
  private final VitalProductData vitalProductData;
  private final CopyResults copyResults = new CopyResults();

  private final Set<DiskNexus> nexuses = ConcurrentHashMap.newKeySet();

  /** The copies that were sent to other disks and write to this one. */
  private final Queue<IncomingCopy> incomingCopies = new ConcurrentLinkedQueue<>();

  private volatile BlockUnit unit;
  private volatile CacheMode cacheMode = CacheMode.AUTO;
  private volatile boolean hadOtherCacheMode;

  /**
   * A disk over a device.
   *
   * @param blockBytes a logical block's length, 512 or 4096
   * @param shared the state that all servers of the disk share
   * @param executor does work that would hold up an event loop; bounded, and stopped by the caller
   * @throws IllegalArgumentException when the block length is neither
   */
  public DiskDeviceServer(
      DiskIdentity identity,
      StripedDevice device,
      int blockBytes,
      SharedUnit shared,
      Executor executor) {
    this.identity = identity;

    this.shared = shared;
    shared.deliverTo(new Attached());
    BlockLimits limits = new BlockLimits(blockBytes, device.unitBytes());
    this.unit = new BlockUnit(device, limits, shared::mode, executor);
    this.vitalProductData =
        new VitalProductData(
            identity,
            Map.of(
                0x8f, host -> ThirdPartyCopyPage.page(),
                0xb0, limits::blockLimitsPage,
                0xb1, host -> BlockLimits.characteristicsPage(),
                0xb2, host -> BlockLimits.provisioningPage()));
  }

  @Override
  public Nexus attach(NexusId id, NexusListener listener) {
    return attach(id, listener, unit, DiskDirectory.EMPTY, () -> {});
  }

  /**
   * Returns a view of this disk for one nexus, which has its own I/O path.
   *
   * @param device the nexus's path to the disk's data
   * @param others the other disks that its copies may name
   * @param attentions the unit attentions that the nexus begins with
   * @param onClose run when the nexus has ended
   */
  public DeviceServer by(
      StripedDevice device,
      DiskDirectory others,
      Set<AdditionalSense> attentions,
      Runnable onClose) {
    return new DeviceServer() {
      @Override
      public Nexus attach(NexusId id, NexusListener listener) {
        DiskNexus nexus =
            DiskDeviceServer.this.attach(id, listener, by(device, id), others, onClose);
        attentions.forEach(nexus::establish);
        return nexus;
      }

      @Override
      public CompletableFuture<Boolean> reset(Nexus cause) {
        return DiskDeviceServer.this.reset(cause);
      }
    };
  }

  private BlockUnit by(StripedDevice device, NexusId nexus) {
    boolean isFlushing = nexus.hostKind() != HostKind.ESXI;
    return unit.by(device, () -> cacheMode.writesThrough(isFlushing));
  }

  /** The initiators that have been writing into the cache for longer than this without a flush. */
  public List<String> hostsWithoutFlush(Duration time) {
    return nexuses.stream()
        .filter(nexus -> nexus.unflushedFor().compareTo(time) > 0)
        .map(nexus -> nexus.id().initiatorName())
        .distinct()
        .toList();
  }

  /** See {@link BlockUnit#cachingUnder}. Call it before a nexus attaches. */
  public void cacheUnder(LongSupplier cacheMark) {
    unit = unit.cachingUnder(cacheMark);
  }

  public CacheMode cacheMode() {
    return cacheMode;
  }

  /**
   * Notes that hosts may know the disk from a time when it had another cache mode. From now on, a
   * session's writes are cached only after it has flushed.
   */
  public void noteOtherCacheMode() {
    hadOtherCacheMode = true;
  }

  /** Whether a host may have been told of no write cache, although there is one now. */
  boolean wasCacheSwitched() {
    return hadOtherCacheMode || shared.mayHaveHadOtherMode();
  }

  /** Applies to the commands that begin from now on. Nexuses are told of a change. */
  public void cacheBy(CacheMode mode) {
    if (mode != cacheMode) {
      cacheMode = mode;
      if (mode != CacheMode.WRITE_BACK && !nexuses.isEmpty()) {
        // A host that sees no cache won't flush what it still holds.
        unit.device().flush(status -> {});
      }
      nexuses.forEach(nexus -> nexus.establish(AdditionalSense.MODE_PARAMETERS_CHANGED));
    }
  }

  /**
   * Removes the registrations of some initiator ports, and a reservation that they hold.
   *
   * @return completes when that is done, or has failed
   */
  public CompletableFuture<Void> unregister(Predicate<String> isInitiatorPort) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    if (shared.latest().reservations().keys().keySet().stream()
        .anyMatch(registrant -> isInitiatorPort.test(registrant.initiatorPort()))) {
      shared.change(UnitRules.unregister(isInitiatorPort), outcome -> done.complete(null));
    } else {
      done.complete(null);
    }
    return done;
  }

  /** Whether a nexus has registered a key that holds only at this server's own target port. */
  public boolean isRegistered(NexusId nexus) {
    return nexus.relativeTargetPort() != NexusId.COMMON_TARGET_PORT
        && shared
            .latest()
            .reservations()
            .keys()
            .containsKey(new Registrant(nexus.initiatorPort(), nexus.relativeTargetPort()));
  }

  /** Whether a nexus holds RESERVE's reservation, which ends with its session. */
  public boolean holdsReserve(NexusId nexus) {
    return shared.latest().reserved().filter(held -> held.nexus().equals(nexus)).isPresent();
  }

  /** Abandons a nexus's I/O path, unless others share it. */
  void abandon(BlockUnit its) {
    if (!its.equals(unit)) {
      its.device().abandon();
    }
  }

  private DiskNexus attach(
      NexusId id, NexusListener listener, BlockUnit its, DiskDirectory others, Runnable onClose) {
    DiskNexus nexus = new DiskNexus(this, id, listener, its, others, onClose);
    nexuses.add(nexus);
    nexus.establishSaved(shared.latest());
    return nexus;
  }

  @Override
  public CompletableFuture<Boolean> reset(Nexus cause) {
    if (cause instanceof DiskNexus nexus && nexus.isReadOnlyAttachment()) {
      // A read-only nexus aborts only its own tasks. It must not end others' tasks or their
      // reservation.
      nexus.establish(AdditionalSense.POWER_ON_RESET_OR_BUS_DEVICE_RESET_OCCURRED);
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    shared.change(
        UnitRules.reset(cause.id()), outcome -> done.complete(outcome instanceof Outcome.Made));
    return done;
  }

  /**
   * This disk as the destination of a copy that was sent to another one.
   *
   * @param device the copy's own I/O path
   * @param aborts told when the tasks of that nexus are aborted here
   * @param onClose run when the copy has ended
   */
  public DiskDirectory.Destination destination(
      StripedDevice device, NexusId nexus, NexusListener aborts, Runnable onClose) {
    IncomingCopy copy = new IncomingCopy(nexus, aborts);
    incomingCopies.add(copy);
    return new DiskDirectory.Destination(
        by(device, nexus).cachingOnlyIf(() -> !wasCacheSwitched()),
        () -> {
          incomingCopies.remove(copy);
          onClose.run();
        });
  }

  /** Sets the I/O path for later copies that read from this disk. */
  public void copyBy(StripedDevice device) {
    unit = unit.by(device, () -> false);
  }

  /** The device has grown: every nexus is told to ask for the capacity again. */
  public void capacityChanged() {
    nexuses.forEach(nexus -> nexus.establish(AdditionalSense.CAPACITY_DATA_HAS_CHANGED));
  }

  /** Whether a designator, as in a designation descriptor, names this disk. */
  public boolean isDesignatedBy(int type, byte[] designator) {
    return DeviceIdentification.designates(identity, type, designator);
  }

  /** Whether reservations let a nexus read, or write, this disk. */
  public boolean allows(NexusId nexus, Access access) {
    return shared.verdict(nexus, access) == SharedUnit.Verdict.ALLOWED;
  }

  /**
   * The block commands on the server's own I/O path. No login fences that path, so it must not be
   * used for writing.
   */
  public BlockUnit blockUnit() {
    return unit;
  }

  DiskIdentity identity() {
    return identity;
  }

  SharedUnit shared() {
    return shared;
  }

  VitalProductData vitalProductData() {
    return vitalProductData;
  }

  CopyResults copyResults() {
    return copyResults;
  }

  /** False if it was detached already. */
  boolean detach(DiskNexus nexus) {
    if (!nexuses.remove(nexus)) {
      return false;
    }
    Set<AdditionalSense> untold = nexus.attentions().pending();
    if (UnitRules.hasAttentionsToSave(untold)) {
      shared.change(UnitRules.saveAttentions(nexus.id(), untold), outcome -> {});
    }
    return true;
  }

  /** RESERVE's reservation ends with its nexus. */
  void endReserve(NexusId nexus, Runnable done) {
    shared.change(UnitRules.end(shared.simpleReservation(nexus)), outcome -> done.run());
  }

  /**
   * Delivers the unit attentions and aborts of state changes to the nexuses that are logged in
   * here.
   */
  private final class Attached implements SharedUnit.Nexuses {

    @Override
    public CompletableFuture<Void> deliver(UnitEvent event) {
      List<CompletableFuture<Void>> ending = new ArrayList<>();
      for (DiskNexus nexus : nexuses) {
        if (event.tells(nexus.id())) {
          event.attention().ifPresent(nexus::establish);
        }
        if (event.abortsTasksOf(nexus.id())) {
          ending.add(nexus.abortTasks());
        }
      }
      for (IncomingCopy copy : incomingCopies) {
        if (event.abortsTasksOf(copy.nexus())) {
          ending.add(copy.aborts().abortTasks());
        }
      }
      return CompletableFuture.allOf(ending.toArray(CompletableFuture[]::new));
    }

    @Override
    public void deliverSaved(UnitState state) {
      nexuses.forEach(nexus -> nexus.establishSaved(state));
    }

    @Override
    public boolean isHere(NexusId id) {
      return nexuses.stream().anyMatch(nexus -> nexus.id().equals(id));
    }
  }
}
