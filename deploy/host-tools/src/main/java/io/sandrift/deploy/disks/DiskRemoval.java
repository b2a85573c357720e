package io.sandrift.deploy.disks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.load.json.Json;
import io.sandrift.server.disks.DiskStatus;
import io.sandrift.server.disks.drive.Drive;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.disk.DiskCalls;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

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

  JsonNode begin(boolean acceptsLoss) {
    JsonNode answer =
        new DiskCalls(admin, client)
            .change(
                disk,
                "remove",
                JsonNodeFactory.instance.objectNode().put("acceptLoss", acceptsLoss));
    answer
        .path("lostVolumes")
        .forEach(
            volume ->
                admin.note(
                    "Parts of volume '%s' are lost; see 'sandrift volume recover --help'."
                        .formatted(volume.asText())));
    return answer;
  }

  void run(boolean acceptsLoss) {
    DiskCalls calls = new DiskCalls(admin, client);
    List<String> name = DiskCalls.split(disk);
    JsonNode all = client.get().get(DiskCalls.DISKS);
    JsonNode found = DiskCalls.find(all, disk);
    if (found.isMissingNode() && unmount(name.get(0), name.get(1))) {
      calls.print(all);
      admin.note(disk + " was removed before, and is unmounted now.");
      return;
    }
    begin(acceptsLoss);
    calls.print(calls.awaitEnd(disk, "removing"));
    String path = found.path("path").asText();
    admin.note(
        unmount(name.get(0), path)
            ? path + " is unmounted."
            : "On %s, run 'umount %s', and delete its line in /etc/fstab. If Sandrift has formatted it, repeat this command there as root instead."
                .formatted(name.get(0), path));
    DiskStatus status = Json.MAPPER.convertValue(found, DiskStatus.class);
    status.drives().forEach(drive -> whatToPull(status.state(), drive).ifPresent(admin::note));
  }

  /** Unless a drive is known to work, its successor may have its device name and slot by now. */
  static Optional<String> whatToPull(DiskStatus.State state, Drive drive) {
    return switch (state) {
      case OK, DRAINING, DRAINED -> Optional.of("The drive to pull: " + drive + ".");
      default ->
          drive.serial().isEmpty()
              ? Optional.empty()
              : Optional.of(
                  "If the drive with the serial number "
                      + drive.serial()
                      + " is still in, pull it.");
    };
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
