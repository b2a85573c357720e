package io.sandrift.deploy.images.command;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.deploy.client.InitiatorMixin;
import io.sandrift.deploy.images.Cleanup;
import io.sandrift.deploy.images.Copy;
import io.sandrift.deploy.images.DamagedRanges;
import io.sandrift.deploy.images.Range;
import io.sandrift.deploy.images.Ranges;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeAddress;
import io.sandrift.volume.cli.VolumeSnapshots;
import io.sandrift.volume.cli.VolumeSnapshots.Snapshot;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.lineage.SnapshotName;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;

/**
 * The shared state of one {@code volume export} or {@code volume import}. It opens the iSCSI
 * sessions, and cleans up after success, failure or Ctrl-C.
 */
final class CopyJob {

  /** What the run does. */
  interface Work {
    void run(CopyJob job) throws IOException;
  }

  private final VolumeAddress volume;
  private final InitiatorMixin how;
  private final CopyOptions options;
  private final PrintWriter err;
  private final InitiatorOptions login;
  private final Initiator initiator;
  private final Cleanup cleanup;
  private final DamagedRanges damage;
  private volatile String consequence = "";
  private volatile boolean isInterrupted;

  private CopyJob(VolumeAddress volume, InitiatorMixin how, CopyOptions options, PrintWriter err) {
    this.volume = volume;
    this.how = how;
    this.options = options;
    this.err = err;
    this.login = how.options(2 * Copy.DEPTH);
    this.initiator = new Initiator(login);
    this.cleanup = new Cleanup(err);
    this.damage = options.newDamage();
  }

  static void run(
      VolumeAddress volume, InitiatorMixin how, CopyOptions options, PrintWriter err, Work work) {
    CopyJob job = new CopyJob(volume, how, options, err);
    Thread hook = new Thread(job::interrupt, "cleanup");
    Runtime.getRuntime().addShutdownHook(hook);
    try (job.initiator;
        job.cleanup) {
      work.run(job);
      job.damage.report().forEach(job::tell);
    } catch (IOException e) {
      job.fail(ExitCode.FAILURE, FileFailure.describe(e), e);
    } catch (CommandFailure e) {
      job.fail(e.exitCode(), String.valueOf(e.getMessage()), e);
    } catch (UncheckedIOException | IllegalArgumentException e) {
      job.fail(ExitCode.FAILURE, String.valueOf(e.getMessage()), e);
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException e) {
        // The hook is already running, and the signal decides the exit code.
      }
    }
  }

  private void interrupt() {
    isInterrupted = true;
    cleanup.close();
    tell("sandrift: interrupted" + consequence);
  }

  /** What fails because Ctrl-C has closed the disks isn't worth a message. */
  private void fail(int exitCode, String message, Exception cause) {
    if (!isInterrupted) {
      throw new CommandFailure(exitCode, message + consequence, cause);
    }
  }

  /**
   * Sets the text that is appended to any later error message, to describe the state that the
   * failure leaves.
   */
  void onFailureSay(String text) {
    consequence = "; " + text;
  }

  void tell(String line) {
    err.println(line);
    err.flush();
  }

  VolumeAddress volume() {
    return volume;
  }

  CopyOptions options() {
    return options;
  }

  Copy copy() {
    return options.newCopy(err);
  }

  DamagedRanges damage() {
    return damage;
  }

  /**
   * The initiator name for logging in to the volume, unless an administrator's {@link VolumePass}
   * is used.
   */
  String initiatorName() {
    return login.initiatorName().toString();
  }

  Cleanup cleanup() {
    return cleanup;
  }

  DeviceUrl url(String text) {
    return how.url(text);
  }

  /** A disk of any target. Like all that is opened here, it is closed when the run ends. */
  BlockDevice openDisk(DeviceUrl url) throws IOException {
    return cleanup.open(() -> how.open(initiator, url, login), BlockDevice::close);
  }

  BlockDevice openVolume() throws IOException {
    return requireOwn(openOurs(url(volume.find().url()), 0));
  }

  /** Opens the volume, which may just have been created or grown to that size. */
  BlockDevice openVolume(long sizeBytes) throws IOException {
    return requireOwn(
        PropagationRetry.retryOn(
            ExitCode.UNREACHABLE, () -> openOurs(url(volume.find().url()), sizeBytes)));
  }

  /** All checks go by the volume's name, so a URL must not lead to another disk. */
  private BlockDevice requireOwn(BlockDevice device) {
    if (volume.state().filter(now -> now.serial().equals(device.info().serial())).isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "volume '%s' is not the disk at its URL; do --admin and --volume-url name the same cluster and volume?"
              .formatted(volume.name()));
    }
    return device;
  }

  /** Publishes the snapshot until the run ends, unless it is published anyway. */
  BlockDevice openSnapshot(Snapshot snapshot) throws IOException {
    SnapshotName name = snapshot.name();
    DeviceUrl live = url(volume.find().url());
    DeviceUrl url =
        new DeviceUrl(
            live.portals(),
            new IscsiName(volume.targetName() + ":" + name.name()),
            live.lun(),
            live.user(),
            live.secret());
    if (!snapshot.isPublished()) {
      cleanup.setUp(
          () -> volume.snapshots().publish(name),
          () ->
              PropagationRetry.retryOn(ExitCode.CONFLICT, () -> volume.snapshots().unpublish(name)),
          name
              + " may still be published; end that with 'sandrift snapshot unpublish "
              + name
              + "'");
    }
    return PropagationRetry.retryOn(
        ExitCode.UNREACHABLE, () -> openOurs(url, snapshot.sizeBytes()));
  }

  private BlockDevice openOurs(DeviceUrl url, long minBytes) throws IOException {
    BlockDevice device =
        cleanup
            .open(() -> OpenedVolume.open(volume, url, initiator, how, login), OpenedVolume::close)
            .device();
    if (device.sizeBytes() < minBytes) {
      device.close();
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          url + " has " + device.sizeBytes() + " bytes, expected " + minBytes);
    }
    return device;
  }

  /**
   * Returns the string that identifies the opened volume in a checkpoint. A rollback changes it.
   */
  String identityOf(BlockDevice ours) {
    long branch = volume.branch();
    return "volume "
        + volume.name()
        + " "
        + ours.info().serial()
        + (branch == 0 ? "" : " branch " + branch);
  }

  /** Where two snapshots differ. */
  Ranges changes(SnapshotName since, Snapshot to) {
    return new Ranges(
        0, to.sizeBytes(), offset -> page(volume.snapshots().changes(since, to.name(), offset)));
  }

  /** Where the volume differs now from its snapshot. */
  Ranges changesSince(SnapshotName since) {
    return new Ranges(
        0, Long.MAX_VALUE, offset -> page(volume.snapshots().changesSince(since, offset)));
  }

  private static Ranges.Page page(VolumeSnapshots.Changes changes) {
    return new Ranges.Page(
        changes.ranges().stream()
            .map(each -> new Range(each.offset(), each.length(), each.isZero()))
            .toList(),
        changes.nextOffset());
  }

  /**
   * Refuses a volume that is protected or in use, before an import's long preparations. The server
   * checks again when the import begins to write.
   */
  void requireReplaceable(VolumeAddress.State state) {
    if (state.isProtected()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "volume '%1$s' is protected; an admin lifts that with 'sandrift volume unprotect %1$s'"
              .formatted(volume.name()));
    }
    if (state.sessions() > 0) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "volume '%s' is in use; log its initiators out, which 'sandrift session list' shows"
              .formatted(volume.name()));
    }
  }

  CommandFailure refusalToReplaceData() {
    return new CommandFailure(
        ExitCode.CONFLICT,
        "volume '"
            + volume.name()
            + "' has data; add --overwrite to replace them, or create a new volume");
  }
}
