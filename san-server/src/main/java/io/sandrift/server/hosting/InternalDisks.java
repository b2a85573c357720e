package io.sandrift.server.hosting;

import io.netty.channel.EventLoop;
import io.sandrift.server.block.NoSpaceRetry;
import io.sandrift.server.block.Stage;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.block.WriteLease;
import io.sandrift.server.block.WriteLossReporter;
import io.sandrift.server.hosting.fencing.NexusScope;
import io.sandrift.server.net.Trace;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens volumes and snapshots as block devices for the server's own jobs, such as backups, without
 * an iSCSI target. Safe for all threads.
 */
public final class InternalDisks {

  private static final Duration KEPT_OPEN = Duration.ofSeconds(30);

  /**
   * One login to a volume or a snapshot.
   *
   * @param release ends the login; run once its I/O has ended
   */
  public record Disk(StripedDevice device, Runnable release) {}

  private final Hosting hosting;
  private final OnlineVolumes online;
  private final Supplier<EventLoop> loops;

  public InternalDisks(Hosting hosting, OnlineVolumes online, Supplier<EventLoop> loops) {
    this.hosting = hosting;
    this.online = online;
    this.loops = loops;
  }

  /**
   * Logs in, and fences the earlier login of that name at any server. Blocks.
   *
   * @param snapshot null for the volume itself
   * @throws CatalogException if the volume can't be opened now
   */
  public Disk open(Volume volume, @Nullable SnapshotPoint snapshot, String name) {
    return open(volume, snapshot, name, false);
  }

  /**
   * Logs in to a volume like {@link #open}. A write that finds a disk full first asks for space, as
   * a host's write does, which may purge volumes from the trash.
   */
  Disk openReclaimingSpace(Volume volume, String name) {
    return open(volume, null, name, true);
  }

  private Disk open(
      Volume volume, @Nullable SnapshotPoint snapshot, String name, boolean reclaimsSpace) {
    OpenLineage lineage = lineage(volume);
    lineage.catchUp();
    long view =
        new LunSpec(volume, snapshot)
            .viewNumber(lineage.lineage())
            .orElseThrow(() -> closed(volume));
    String nexus = NexusScope.of(volume.lineage(), volume.id()).name(name);
    OpenLineage.LoginPath way =
        lineage.await(
            lineage.open(nexus, () -> view, WriteLease.NONE, Trace.NONE, loops.get(), () -> {}));
    StripeLayout layout =
        new StripeLayout(volume.fixed().stripeUnitBytes(), volume.fixed().partitions());
    if (snapshot != null) {
      return new Disk(
          new StripedDevice(layout, snapshot.sizeBytes(), way.route()).readOnly(), way.release());
    }
    WriteLossReporter notice =
        new WriteLossReporter(
            way.route(), layout, lineage::map, lineage.replicas().notices(), nexus);
    notice.start();
    Stage first = reclaimsSpace ? new NoSpaceRetry(notice, way.route(), online.space()) : notice;
    return new Disk(
        new StripedDevice(layout, volume.sizeBytes(), first).checkingFlushes(), way.release());
  }

  private OpenLineage lineage(Volume volume) {
    hosting.awaitOnline(volume, Duration.ofSeconds(5));
    try {
      hosting.open(volume.lineage(), KEPT_OPEN).join();
    } catch (CompletionException e) {
      throw closed(volume);
    }
    return online.lineage(volume.lineage()).orElseThrow(() -> closed(volume));
  }

  private static CatalogException closed(Volume volume) {
    return new UnavailableException("volume '" + volume.name() + "' can't be opened now");
  }
}
