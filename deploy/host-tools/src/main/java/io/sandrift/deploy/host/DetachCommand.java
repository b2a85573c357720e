package io.sandrift.deploy.host;

import io.sandrift.load.json.Json;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code sandrift host detach}: unmounts a volume, logs out, and deletes the attachment in the
 * cluster.
 */
@Command(
    name = "detach",
    description =
        "Undo 'host attach': unmount the volume, log out, and free it for other hosts. Its data stay.",
    exitCodeList = {
      "1:a step has failed; the message says why",
      "3:the volume is not attached here",
      "4:the volume is in use"
    },
    footer = "  sandrift host detach db")
final class DetachCommand extends HostVolumeCommand {

  @Option(
      names = "--force",
      description =
          "Don't contact the cluster, which then keeps the attachment. Writes that still wait for a server are lost.")
  private boolean isForced;

  @Mixin private AdminMixin shared = new AdminMixin();

  DetachCommand(Function<String, HostVolume> volumes) {
    super(volumes);
  }

  @Override
  void run(HostVolume volume) throws IOException {
    Closeable lock = volume.file.lock();
    try (lock) {
      Attachment attachment = volume.file.require();
      List<String> snapshots = volume.file.snapshots();
      if (!snapshots.isEmpty()) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "a snapshot uses this attachment; run 'sandrift host detach %s' first"
                .formatted(snapshots.get(0)));
      }
      boolean isLocal = isForced || volume.isOfAnotherMachine(attachment);
      Optional<ClusterVolume> holder =
          isLocal || volume.isSnapshot() ? Optional.empty() : holder(volume, attachment);
      volume.unmount(
          attachment.mountPoint(), isForced || volume.isSnapshot(), !isLocal && holder.isEmpty());
      logOut(volume, attachment.mountPoint());
      volume.boot.remove();
      volume.protect(attachment.mountPoint(), false);
      holder.ifPresent(cluster -> cluster.detach(attachment.host()));
      volume.file.delete();
      if (volume.isSnapshot() && !isLocal) {
        SnapshotAccess.end(volume, originOf(volume), attachment, shared);
      }
      print(volume, attachment.host(), isLocal, holder.isPresent());
    }
  }

  /** Asked first, so that a wrong address or token changes nothing. */
  private Optional<ClusterVolume> holder(HostVolume volume, Attachment attachment) {
    ClusterVolume cluster = ClusterVolume.of(volume.name, attachment, shared);
    if (cluster.attachmentOf(attachment.host()).isPresent()) {
      return Optional.of(cluster);
    }
    if (volume.isConnected()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "this host is logged in to volume '"
              + volume.name
              + "', but that cluster knows nothing of it; check --admin and the token");
    }
    return Optional.empty();
  }

  private static void logOut(HostVolume volume, String point) {
    try {
      volume.logOut();
    } catch (CommandFailure inUse) {
      throw point.isEmpty()
          ? inUse
          : new CommandFailure(
              inUse.exitCode(), point + " is unmounted, but " + inUse.getMessage(), inUse);
    }
  }

  private void print(HostVolume volume, String host, boolean isLocal, boolean isReleased) {
    String rest =
        volume.isSnapshot()
            ? "keeps the volume's attachment"
            : isLocal
                ? "not asked; if no machine uses the volume, run 'sandrift attachment delete %s %s'"
                    .formatted(volume.name, host)
                : "had no such attachment";
    shared.print(
        Json.MAPPER
            .createObjectNode()
            .put("volume", volume.name)
            .put("detached", host)
            .put("released", isReleased),
        () ->
            TextTable.ofPairs()
                .row("Detached", volume.name + " from " + host)
                .row("Cluster", isReleased ? "has ended the attachment" : rest));
  }
}
