package io.sandrift.server.iscsi;

import io.netty.channel.EventLoop;
import io.sandrift.client.DeviceUrl;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.login.LoginSettings;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.iscsi.session.CommandMeter;
import io.sandrift.server.iscsi.session.SessionLimits;
import io.sandrift.server.net.StillQueuedException;
import io.sandrift.server.net.Trace;
import io.sandrift.server.scsi.disk.DiskDeviceServer;
import io.sandrift.server.scsi.spc.DiskIdentity;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.server.scsi.unit.LoneUnit;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.stripe.StripeLayout;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A target with one disk of 64 MiB, on a real store and a real socket. */
final class TestTarget implements AutoCloseable {

  static final String NAME = "iqn.2026-11.io.sandrift:test";

  private static final Duration USUAL_NOP_TIMEOUT = Duration.ofSeconds(10);

  /** So many logins find that the volume still waits behind others. */
  final AtomicInteger queuedLogins = new AtomicInteger();

  volatile Function<String, CompletableFuture<Boolean>> search =
      name -> CompletableFuture.completedFuture(true);
  volatile ClientDistribution distribution = ClientDistribution.NONE;

  private final class Services implements TargetServices {
    @Override
    public TargetGuard guard() {
      return TargetGuard.NONE;
    }

    @Override
    public int portalGroup() {
      return PortalGroup.COMMON;
    }

    @Override
    public SessionWatcher watcher() {
      return new SessionWatcher() {};
    }

    @Override
    public CommandMeter meter() {
      return CommandMeter.NONE;
    }

    @Override
    public ClientDistribution distribution() {
      return distribution;
    }

    @Override
    public RefusalListener refusals() {
      return (client, initiator, name, reason) -> {};
    }

    @Override
    public void wasColdReset(String name) {}
  }

  private final ExtentStore store;
  private final ExecutorService work = Executors.newFixedThreadPool(2);
  private final TargetServer target;
  private final InetSocketAddress portal;

  private TestTarget(
      ExtentStore store, TargetLimits limits, Duration nopInterval, Duration nopTimeout)
      throws Exception {
    this.store = store;
    UUID id = UUID.randomUUID();
    StripeLayout layout = new StripeLayout(1 << 20, 64);
    StripedDevice device =
        new StripedDevice(layout, 64L << 20, store.replica(new VolumeId(id), layout.unitBytes()));
    DiskDeviceServer disk =
        new DiskDeviceServer(DiskIdentity.of(id, NAME), device, 512, new LoneUnit().shared(), work);

    PresentedTargets targets = new PresentedTargets(name -> search.apply(name));
    targets.publish(
        new Target(
            NAME,
            "test",
            "standard",
            Authentication.NOT_REQUIRED,
            new NexusOpener() {
              @Override
              public CompletableFuture<?> openVolume() {
                return queuedLogins.getAndDecrement() > 0
                    ? CompletableFuture.runAsync(
                        () -> {
                          throw new StillQueuedException();
                        },
                        CompletableFuture.delayedExecutor(1100, TimeUnit.MILLISECONDS))
                    : CompletableFuture.completedFuture(true);
              }

              @Override
              public CompletableFuture<OpenedNexus> open(
                  NexusId nexus, Host host, Trace trace, EventLoop loop, Runnable onFenced) {
                return CompletableFuture.completedFuture(new OpenedNexus(disk, () -> {}));
              }
            },
            false));
    target =
        new TargetServer(
            targets,
            limits,
            new SessionLimits(32, 8, nopInterval, nopTimeout),
            LoginSettings.DEFAULT,
            address -> false,
            new Services());
    portal = target.listen(new InetSocketAddress("127.0.0.1", 0), null);
  }

  static TestTarget start(Path directory, TargetLimits limits, Duration nopInterval)
      throws Exception {
    return new TestTarget(
        ExtentStore.open(directory, StoreOptions.DEFAULT), limits, nopInterval, USUAL_NOP_TIMEOUT);
  }

  /** One that asks a silent initiator for a sign of life, and gives it up without one. */
  static TestTarget startWatchful(Path directory, Duration nopInterval, Duration nopTimeout)
      throws Exception {
    return new TestTarget(
        ExtentStore.open(directory, StoreOptions.DEFAULT),
        TargetLimits.DEFAULT,
        nopInterval,
        nopTimeout);
  }

  static TestTarget start(Path directory, StoreOptions options) throws Exception {
    return new TestTarget(
        ExtentStore.open(directory, options),
        TargetLimits.DEFAULT,
        Duration.ofSeconds(60),
        USUAL_NOP_TIMEOUT);
  }

  static TestTarget start(Path directory) throws Exception {
    return start(directory, TargetLimits.DEFAULT, Duration.ofSeconds(60));
  }

  TargetServer target() {
    return target;
  }

  InetSocketAddress portal() {
    return portal;
  }

  /** The disk, by way of the target's own portal. */
  DeviceUrl url() {
    return url("127.0.0.1:" + portal.getPort());
  }

  /** The disk, by way of other portals, several with commas. */
  static DeviceUrl url(String portals) {
    return DeviceUrl.parse("iscsi://" + portals + "/" + NAME + "/0");
  }

  @Override
  public void close() {
    target.close();
    store.close();
    work.shutdown();
  }
}
