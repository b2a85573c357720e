package io.sandrift.server.scsi.disk;

import io.netty.buffer.Unpooled;
import io.sandrift.server.scsi.copy.DiskDirectory;
import io.sandrift.server.scsi.reservation.Access;
import io.sandrift.server.scsi.sbc.BlockUnit;
import io.sandrift.server.scsi.spc.UnitAttentions;
import io.sandrift.server.scsi.task.AdditionalSense;
import io.sandrift.server.scsi.task.Command;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.Nexus;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.server.scsi.task.NexusListener;
import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ScsiStatus;
import io.sandrift.server.scsi.task.SenseData;
import io.sandrift.server.scsi.task.SenseKey;
import io.sandrift.server.scsi.unit.UnitRules;
import io.sandrift.server.scsi.unit.UnitState;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks and dispatches the SCSI commands of one I_T nexus to a disk, and holds that nexus's unit
 * attentions. Commands come on the session's thread; unit attentions and aborts come from any
 * thread.
 *
 * <p>A command is checked in this order: whether the logical unit exists, whether the command is
 * supported, whether a unit attention is pending, and whether a reservation forbids it. The
 * command's own checks follow.
 */
final class DiskNexus implements Nexus {

  // The same logical unit in the flat space addressing method (SAM-5).
  private static final long LUN_0_FLAT = 0x4000_0000_0000_0000L;
  private static final int NACA = 0x04;

  private static final Execution RESERVATION_CONFLICT =
      new Execution.Done(Response.of(ScsiStatus.RESERVATION_CONFLICT), Unpooled.EMPTY_BUFFER);

  /** How long a logout waits for RESERVE's reservation to be free at all servers. */
  private static final Duration LOGOUT_TIMEOUT = Duration.ofSeconds(2);

  private static final Execution BUSY =
      new Execution.Done(Response.of(ScsiStatus.BUSY), Unpooled.EMPTY_BUFFER);

  private final DiskDeviceServer disk;
  private final NexusId id;
  private final NexusListener listener;
  private final BlockUnit path;
  private final BlockUnit unit;
  private final DiskDirectory directory;
  private final Runnable onClose;
  private final UnitAttentions attentions = new UnitAttentions();
  private final FlushWatch flushes = new FlushWatch(System::nanoTime);
  private volatile boolean hasReserved;

  /** The attentions that this nexus has taken from the shared state. Guarded by itself. */
  private final Set<AdditionalSense> saved = EnumSet.noneOf(AdditionalSense.class);

  private volatile boolean hasSavedToReport;

  /**
   * @param path the disk's block commands on this nexus's own I/O path
   * @param others the other disks that its copies may name
   * @param onClose run when it has ended
   */
  DiskNexus(
      DiskDeviceServer disk,
      NexusId id,
      NexusListener listener,
      BlockUnit path,
      DiskDirectory others,
      Runnable onClose) {
    this.disk = disk;
    this.id = id;
    this.listener = listener;
    this.path = path;
    this.unit = path.cachingOnlyIf(this::mayCache);
    this.directory = new NexusDisks(disk, unit, others);
    this.onClose = onClose;
  }

  @Override
  public NexusId id() {
    return id;
  }

  @Override
  public Execution start(Command command) {
    Execution execution = execute(command);
    if (hasSavedToReport && !attentions.isPending()) {
      savedAreReported();
    }
    return execution;
  }

  private Execution execute(Command command) {
    if (command.lun() != 0 && command.lun() != LUN_0_FLAT) {
      return MissingUnit.start(this, command);
    }
    DiskCommand entry = CommandTable.ofDisk().find(command);
    if (entry == null) {
      return refuse(
          CommandTable.ofDisk().knows(command.operationCode())
              ? SenseData.invalidFieldInCdb(1, 4)
              : SenseData.of(
                  SenseKey.ILLEGAL_REQUEST, AdditionalSense.INVALID_COMMAND_OPERATION_CODE));
    }
    int control = entry.controlOffset();
    if ((command.cdb()[control] & NACA) != 0) {
      return refuse(SenseData.invalidFieldInCdb(control, 2));
    }
    if (attentions.isPending() && entry.reportsAttention()) {
      Optional<SenseData> attention = attentions.take();
      if (attention.isPresent()) {
        return refuse(attention.get());
      }
    }
    Execution refusal = refusal(entry.description().access());
    if (refusal != null) {
      return refusal;
    }
    flushes.note(command, !mayCache() || unit.device().isReadOnly());
    if (!unit.hasCache()) {
      flushes.forgetFlushes();
    }
    return entry.handler().start(this, command);
  }

  /**
   * Whether writes may be answered from the cache. A host that was once told of no cache never
   * flushes, and doesn't ask again after a unit attention or a new login. So on a disk whose cache
   * has been switched, each session must first show that its host flushes.
   *
   * <p>Having read WCE=1 shows nothing: any tool on the host may read it, and Linux's multipath and
   * LVM devices keep dropping flushes after their disk was rescanned.
   */
  private boolean mayCache() {
    return path.hasCache() && (flushes.hasFlushed() || !disk.wasCacheSwitched());
  }

  /** For how long it has been writing into a cache that is still on, without a flush. */
  Duration unflushedFor() {
    return mayCache() ? flushes.span() : Duration.ZERO;
  }

  /** A refusal if reservations forbid what {@code access} describes, or may; else null. */
  @Nullable Execution refusal(Access access) {
    return switch (disk.shared().verdict(id, access)) {
      case ALLOWED -> null;
      case CONFLICT -> RESERVATION_CONFLICT;
      case UNSURE -> BUSY;
    };
  }

  @Override
  public CompletableFuture<Void> leave() {
    if (!hasReserved) {
      return CompletableFuture.completedFuture(null);
    }
    hasReserved = false;
    CompletableFuture<Void> free = new CompletableFuture<>();
    disk.endReserve(id, () -> free.complete(null));
    return free.completeOnTimeout(null, LOGOUT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void abandon() {
    disk.abandon(path);
  }

  @Override
  public void close() {
    if (disk.detach(this)) {
      leave();
      onClose.run();
    }
  }

  DiskDeviceServer disk() {
    return disk;
  }

  BlockUnit unit() {
    return unit;
  }

  DiskDirectory directory() {
    return directory;
  }

  UnitAttentions attentions() {
    return attentions;
  }

  Execution refuse(SenseData sense) {
    return unit().refuse(sense);
  }

  /**
   * Whether others may write to the disk, and this nexus may not. It then can't change what they
   * share: a reservation or SWP would stop the writers.
   */
  boolean isReadOnlyAttachment() {
    return unit.device().isReadOnly() && !disk.blockUnit().device().isReadOnly();
  }

  Execution refuseAsReadOnly() {
    return refuse(SenseData.of(SenseKey.DATA_PROTECT, AdditionalSense.WRITE_PROTECTED));
  }

  static Execution conflict() {
    return RESERVATION_CONFLICT;
  }

  static Execution busy() {
    return BUSY;
  }

  /**
   * Notes that the nexus has sent RESERVE, so that the reservation is released when the nexus ends.
   */
  void reserves() {
    hasReserved = true;
  }

  void establish(AdditionalSense what) {
    if (what == AdditionalSense.MODE_PARAMETERS_CHANGED) {
      flushes.forgetFlushes();
    }
    attentions.establish(what);
  }

  /**
   * Establishes attentions that the shared state keeps for this nexus. They stay there until they
   * are reported, so a session that ends before that doesn't lose them.
   */
  void establishSaved(UnitState state) {
    Set<AdditionalSense> owed = state.savedAttentionsOf(id);
    if (!hasReserved && state.reserved().filter(held -> id.continues(held.nexus())).isPresent()) {
      // An earlier session made that reservation, so it is about to end.
      owed.add(UnitRules.RESERVE_LOST);
    }
    synchronized (saved) {
      for (AdditionalSense what : owed) {
        if (saved.add(what)) {
          attentions.establish(what);
          hasSavedToReport = true;
        }
      }
    }
  }

  private void savedAreReported() {
    Set<AdditionalSense> reported;
    synchronized (saved) {
      if (attentions.isPending()) {
        return;
      }
      hasSavedToReport = false;
      reported = Set.copyOf(saved);
    }
    disk.shared()
        .change(
            UnitRules.clearSavedAttentions(id, reported),
            outcome -> {
              synchronized (saved) {
                saved.removeAll(reported);
              }
            });
  }

  CompletableFuture<Void> abortTasks() {
    return listener.abortTasks();
  }
}
