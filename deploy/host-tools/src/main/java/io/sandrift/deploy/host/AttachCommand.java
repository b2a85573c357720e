package io.sandrift.deploy.host;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.deploy.linux.HostDisks;
import io.sandrift.deploy.linux.HostFailure;
import io.sandrift.deploy.linux.Login;
import io.sandrift.load.json.Json;
import io.sandrift.server.node.member.HostToken;
import io.sandrift.volume.api.access.AttachmentView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code sandrift host attach}: gives this machine access to a volume, logs in, optionally formats
 * and mounts it, and repeats that at each boot.
 */
@Command(
    name = "attach",
    description = {
      "Make a volume a disk of this machine, now and at each boot.",
      "",
      "Allows this host alone, sets CHAP, timeouts and multipath, and logs in. Needs root, open-iscsi, and either a token for the volume in place of its name, or an admin's token, which isn't stored. A repeat adds what is missing, such as paths, and grows the file system.",
      "",
      "A snapshot of an attached volume is attached read-only, until the next boot."
    },
    exitCodeList = {
      "1:a step has failed; the message says why",
      ExitCode.NOT_FOUND_LINE,
      "4:the volume or the directory is in use"
    },
    footer = {
      "  sandrift host attach --format ext4 --mount /srv/db",
      "  sandrift host attach --mount /srv/db <token.txt",
      "  sandrift host attach db:monday --mount /mnt/monday",
      "  sandrift host attach images --shared --read-only --mount /srv/images",
      "  sandrift host attach raw -o json | jq -r .device"
    })
final class AttachCommand extends HostVolumeCommand {

  /** The lower-case names are what the user types. */
  enum FileSystem {
    ext4,
    xfs
  }

  @Option(
      names = "--mount",
      paramLabel = "DIRECTORY",
      description = "Mount its file system at this new or empty directory.")
  private @Nullable File directory;

  @Option(
      names = "--format",
      paramLabel = "TYPE",
      description =
          "With --mount, first make this file system if the volume is empty: ${COMPLETION-CANDIDATES}. Never erases data.")
  private @Nullable FileSystem format;

  @Option(names = "--shared", description = "Let other hosts attach it with --shared too.")
  private boolean isShared;

  @Option(names = "--read-only", description = "Refuse this host's writes.")
  private boolean isReadOnly;

  @Mixin private AdminMixin shared = new AdminMixin();

  AttachCommand(Function<String, HostVolume> volumes) {
    super(volumes);
  }

  @Override
  void run(HostVolume volume) throws IOException {
    token().ifPresent(this::takeOptions);
    isReadOnly |= volume.isSnapshot();
    requireFittingOptions();
    Closeable lock = volume.file.lock();
    try (lock) {
      Optional<Attachment> earlier = volume.file.read();
      earlier.ifPresent(volume::requireOwn);
      String point = mountPoint(volume, earlier.map(Attachment::mountPoint).orElse(""));
      HostVolume.State before = volume.state(point);
      Attachment attachment =
          !volume.isSnapshot()
              ? allow(volume, earlier)
              : earlier.isPresent()
                  ? earlier.get()
                  : SnapshotAccess.begin(volume, originOf(volume), shared);
      try {
        HostDisks.Disk disk = use(volume, attachment, point);
        print(volume, attachment, disk, point, !volume.state(point).equals(before));
      } catch (HostFailure failure) {
        throw new CommandFailure(
            ExitCode.FAILURE,
            "%s. %s stays reserved for this host until 'sandrift host detach %s'%s"
                .formatted(
                    failure.getMessage(),
                    volume.isSnapshot() ? "The snapshot" : "The volume",
                    volume.name,
                    failure.isTemporary() ? "; a repeat may succeed" : ""),
            failure);
      }
    }
  }

  private void takeOptions(HostToken token) {
    if ((isShared && token.isExclusive()) || (isReadOnly && !token.isReadOnly())) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the token decides about --shared and --read-only; give these to 'sandrift attachment token'");
    }
    isShared = !token.isExclusive();
    isReadOnly = token.isReadOnly();
  }

  private void requireFittingOptions() {
    if (format != null && (directory == null || isReadOnly)) {
      throw new CommandFailure(ExitCode.USAGE, "--format needs --mount, and no --read-only");
    }
    if (directory != null && isShared && !isReadOnly) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "ext4 and XFS break if several hosts mount them and one writes; add --read-only, or leave out --shared or --mount");
    }
    if (directory != null && !directory.getPath().matches("\\P{Cntrl}+")) {
      throw new CommandFailure(ExitCode.USAGE, "--mount needs a directory, such as /srv/db");
    }
  }

  private String mountPoint(HostVolume volume, String earlier) throws IOException {
    String point = directory == null ? earlier : directory.getCanonicalPath();
    if (!earlier.isEmpty() && !earlier.equals(point)) {
      throw detachFirst(volume, "is mounted at " + earlier);
    }
    if (!point.isEmpty()) {
      volume.requireFree(point);
    }
    return point;
  }

  /** The host's name is stored before the cluster learns it, so no attachment is ever orphaned. */
  private Attachment allow(HostVolume volume, Optional<Attachment> earlier) throws IOException {
    HostToken token = token().orElse(null);
    Attachment attachment =
        earlier.orElseGet(
            () ->
                Attachment.create(volume.setup.hostName(), volume.setup.machine(), token != null));
    if (token != null && earlier.isPresent() && attachment.cluster() == null) {
      throw detachFirst(volume, "was attached here with an admin's token");
    }
    attachment = token == null ? attachment : attachment.in(token.cluster());
    ClusterVolume cluster =
        token == null
            ? ClusterVolume.of(volume.name, attachment, shared)
            : ClusterVolume.asHost(volume.name, token.cluster(), attachment.secret());
    volume.setup.requirePrograms(cluster.isKnownToBeMultipath(), formatName());
    Optional<AttachmentView> known =
        earlier.isEmpty()
            ? Optional.empty()
            : cluster
                .attachmentOf(attachment.host())
                .filter(
                    each -> !cluster.isAsHost || each.state().is(AttachmentView.State.ATTACHED));
    Login before = attachment.login();
    if (before != null && known.isEmpty()) {
      // Another host may have written since, so this one's cache must not reach the volume.
      throw detachFirst(volume, "was taken from this host, or belongs to another cluster");
    }
    if (known.isPresent()) {
      requireSameUse(volume, known.get(), before);
    }
    volume.file.write(attachment);
    AttachmentView granted;
    if (!cluster.isAsHost) {
      granted =
          cluster.attach(
              attachment,
              known.map(AttachmentView::exclusive).orElse(!isShared),
              known.map(AttachmentView::readOnly).orElse(isReadOnly));
    } else if (known.isPresent()) {
      // Without an answer to the first request, other hosts may not be fenced yet.
      granted =
          before != null
              ? known.get()
              : cluster.attach(attachment, known.get().exclusive(), known.get().readOnly());
      if (token != null) {
        tell(
            "Warning: this host had its attachment already, so the token wasn't used now. If it is a new one, it stays valid until it expires.");
      }
    } else if (token != null) {
      granted = redeem(token, volume, attachment);
    } else {
      throw new CommandFailure(
          ExitCode.DENIED,
          "volume '%1$s' isn't attached yet; give a token from 'sandrift attachment token %1$s' in place of its name. To use an admin's token, run 'sandrift host detach %1$s' first"
              .formatted(volume.name));
    }
    Login login = Login.of(granted);
    if (!login.multipath()
        && granted.addresses().groupPortals().isEmpty()
        && login.portals().size() > 1) {
      tell(
          "Warning: this host will depend on one server; for failover, give the cluster a group portal, or the volume --multipath.");
    }
    Attachment allowed = attachment.with(login).withAdminUrls(granted.addresses().adminUrls());
    volume.file.write(allowed);
    return allowed;
  }

  /**
   * Redeems a one-time token. If it is refused, the attachment file is deleted, since it would make
   * later commands authenticate as the host.
   */
  private AttachmentView redeem(HostToken token, HostVolume volume, Attachment attachment)
      throws IOException {
    ClusterVolume cluster = ClusterVolume.asHost(volume.name, token.cluster(), token.bearer());
    try {
      return cluster.redeemToken(attachment, !isShared, isReadOnly);
    } catch (CommandFailure failure) {
      if (cluster.hasSurelyRefused(failure)) {
        volume.file.delete();
        throw failure;
      }
      throw new CommandFailure(
          failure.exitCode(),
          failure.getMessage()
              + ". A server may have made the attachment, so first repeat this command with the same token",
          failure);
    }
  }

  /** A repeat without options keeps the earlier ones. */
  private void requireSameUse(HostVolume volume, AttachmentView known, @Nullable Login before) {
    Login now = Login.of(known);
    if ((isShared || isReadOnly || directory != null)
        && (known.exclusive() == isShared || now.readOnly() != isReadOnly)) {
      throw detachFirst(volume, "is attached with another choice of --shared and --read-only");
    }
    if (before != null && before.multipath() != now.multipath()) {
      throw detachFirst(volume, "had multipath turned on or off since it was attached");
    }
  }

  private HostDisks.Disk use(HostVolume volume, Attachment attachment, String point)
      throws IOException {
    volume.setup.requirePrograms(attachment.granted().multipath(), "");
    volume.setup.configureMultipath();
    tell("Logging in to " + attachment.granted().target());
    HostDisks.Disk disk = volume.logIn(attachment);
    volume.rescan(disk);
    String type = "";
    if (!point.isEmpty()) {
      tell("Mounting " + disk.path() + " at " + point);
      type = volume.mount(disk, attachment, point, formatName());
      volume.file.write(attachment.mountedAt(point));
    }
    if (volume.returnsAtBoot()) {
      volume.boot.add(attachment.mountedAt(point), type);
    }
    volume.grow(disk, point);
    return disk;
  }

  private void print(
      HostVolume volume,
      Attachment attachment,
      HostDisks.Disk disk,
      String point,
      boolean isChanged) {
    ObjectNode result =
        Json.MAPPER
            .createObjectNode()
            .put("volume", volume.name)
            .put("host", attachment.host())
            .put("device", attachment.device())
            .put("mountPoint", point.isEmpty() ? null : point)
            .put("atBoot", volume.returnsAtBoot())
            .put("changed", isChanged);
    disk.portals().forEach(result.putArray("portals")::add);
    shared.print(
        result,
        () ->
            TextTable.ofPairs()
                .row("Attached", volume.name + " to this machine, with CHAP")
                .row(
                    "Known as",
                    attachment.host() + ": its name, and a random suffix for each attachment")
                .row("Device", attachment.device())
                .row("Portals", String.join(", ", disk.portals()))
                .row("Mounted at", point.isEmpty() ? "-" : point)
                .row(
                    "At boot",
                    volume.returnsAtBoot()
                        ? volume.boot.unit
                        : volume.isSnapshot()
                            ? "nothing"
                            : "nothing, without systemd; repeat this command then"));
  }

  private String formatName() {
    return format == null ? "" : format.name();
  }

  private void tell(String step) {
    shared.err().println(step);
    shared.err().flush();
  }

  private static CommandFailure detachFirst(HostVolume volume, String state) {
    return new CommandFailure(
        ExitCode.CONFLICT,
        "volume '%s' %s; run 'sandrift host detach %s' first"
            .formatted(volume.name, state, volume.name));
  }
}
