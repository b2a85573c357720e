package io.sandrift.deploy.disks;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.disks.DiskRemovalRequest;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.DisksView;
import io.sandrift.volume.api.disks.Drive;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.disk.DiskCalls;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Removes a disk from its server through the admin API, and unmounts it if it is on this machine.
 *
 * @param disk SERVER:DISK
 */
record DiskRemoval(
    String disk, AdminMixin admin, Supplier<AdminClient> client, MachineOptions options) {
  static String lossOf(String disk) {
    return "if " + disk + " is dead, data that only it has are lost for good";
  }

  Answer<DisksView> begin(boolean acceptsLoss) {
    Answer<DisksView> answer =
        new DiskCalls(admin, client).change(disk, "remove", new DiskRemovalRequest(acceptsLoss));
    Objects.requireNonNullElse(answer.value().lostVolumes(), List.<String>of())
        .forEach(
            volume ->
                admin.note(
                    "Parts of volume '%s' are lost; see 'sandrift volume recover --help'."
                        .formatted(volume)));
    return answer;
  }

  void run(boolean acceptsLoss) {
    DiskCalls calls = new DiskCalls(admin, client);
    List<String> name = DiskCalls.split(disk);
    Answer<DisksView> all = DiskCalls.list(client.get());
    Optional<DiskView> found = all.value().find(disk);
    if (found.isEmpty() && unmount(name.get(0), name.get(1))) {
      calls.print(all);
      admin.note(disk + " was removed before, and is unmounted now.");
      return;
    }
    begin(acceptsLoss);
    calls.print(calls.awaitEnd(disk, DiskView.State.REMOVING));
    String path = found.map(DiskView::path).orElse("");
    admin.note(
        unmount(name.get(0), path)
            ? path + " is unmounted."
            : "On %s, run 'umount %s', and delete its line in /etc/fstab. If Sandrift has formatted it, repeat this command there as root instead."
                .formatted(name.get(0), path));
    found.ifPresent(
        was ->
            was.drives().forEach(drive -> whatToPull(was.state(), drive).ifPresent(admin::note)));
  }

  /** Unless a drive is known to work, its successor may have its device name and slot by now. */
  static Optional<String> whatToPull(OpenEnum<DiskView.State> state, Drive drive) {
    if (Stream.of(DiskView.State.OK, DiskView.State.DRAINING, DiskView.State.DRAINED)
        .anyMatch(state::is)) {
      return Optional.of("The drive to pull: " + drive + ".");
    }
    return drive.serial().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "If the drive with the serial number " + drive.serial() + " is still in, pull it.");
  }

  /**
   * @param mount absolute, or a name below {@code store.disks}
   */
  private boolean unmount(String server, String mount) {
    AtomicBoolean isDone = new AtomicBoolean();
    if (LocalDisks.isRoot()) {
      LocalMachine.run(
          options,
          admin.command(),
          local -> {
            LocalDisks disks = new LocalDisks(local);
            isDone.set(
                !disks.files.disks().isEmpty()
                    && disks.runs(server)
                    && disks.release(
                        disks.server(admin, server), disks.files.root().resolve(mount)));
          });
    }
    return isDone.get();
  }
}
