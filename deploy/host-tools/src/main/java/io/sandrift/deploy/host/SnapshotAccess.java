package io.sandrift.deploy.host;

import io.sandrift.deploy.linux.KernelWait;
import io.sandrift.deploy.linux.Login;
import io.sandrift.deploy.linux.TargetQueries;
import io.sandrift.server.scsi.spc.DiskIdentity;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;

/**
 * Publishes a snapshot (makes it available as a read-only iSCSI target) so that this host can
 * attach it, and unpublishes it afterwards. A published snapshot admits the same hosts as its
 * volume, so the host logs in with the credentials of that volume's attachment.
 */
final class SnapshotAccess {

  private SnapshotAccess() {}

  /** Publishes the snapshot if it isn't, and stores how to log in. */
  static Attachment begin(HostVolume snapshot, HostVolume origin, AdminMixin user)
      throws IOException {
    Attachment own =
        origin
            .file
            .read()
            .filter(each -> each.login() != null)
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "volume '%s' is not attached here; attach it first, or attach a clone from 'sandrift volume create NAME --from %s'"
                            .formatted(origin.name, snapshot.name)));
    origin.requireOwn(own);
    Login login = own.granted();
    String target = login.target() + snapshot.name.substring(origin.name.length());
    Optional<String> serial = TargetQueries.serialOf(target, login, own.secret());
    boolean publishes = serial.isEmpty();
    if (publishes) {
      ClusterVolume cluster = ClusterVolume.of(origin.name, own, user);
      if (cluster.isAsHost) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "there is no published snapshot '%1$s'; have an administrator run 'sandrift snapshot publish %1$s'"
                .formatted(snapshot.name));
      }
      cluster.setPublished(snapshot.name, true);
      KernelWait.until(
          target, () -> TargetQueries.serialOf(target, login, own.secret()).isPresent());
      serial = TargetQueries.serialOf(target, login, own.secret());
    }
    Attachment attachment =
        own.ofSnapshot(
            new Login(
                login.initiator(),
                target,
                wwid(serial.orElseThrow()),
                login.portals(),
                login.multipath(),
                true,
                login.chapUser()),
            publishes);
    snapshot.file.write(attachment);
    return attachment;
  }

  /** Unpublishes what {@link #begin} has published. Another host may use it by now. */
  static void end(HostVolume snapshot, HostVolume origin, Attachment attachment, AdminMixin user) {
    try {
      if (attachment.hasPublished()) {
        ClusterVolume.of(origin.name, attachment, user).setPublished(snapshot.name, false);
      }
    } catch (CommandFailure failure) {
      user.err()
          .println(
              "Warning: 'sandrift snapshot unpublish %s' is left to do: %s"
                  .formatted(snapshot.name, failure.getMessage()));
      user.err().flush();
    }
  }

  private static String wwid(String serial) {
    UUID disk =
        new UUID(
            HexFormat.fromHexDigitsToLong(serial, 0, 16),
            HexFormat.fromHexDigitsToLong(serial, 16, 32));
    return "naa." + HexFormat.of().formatHex(DiskIdentity.naaDesignator(disk));
  }
}
