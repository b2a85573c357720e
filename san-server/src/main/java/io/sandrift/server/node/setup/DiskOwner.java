package io.sandrift.server.node.setup;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.DiskLabel;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The server and cluster to which the disks below {@code store.disks} belong, read from the disks'
 * labels. It lets a server recover its identity after its system disk is lost.
 */
public record DiskOwner(ServerId server, UUID dataId, UUID cluster) {
  /**
   * Reads the labels, and changes nothing.
   *
   * @throws SetupException if they name several servers
   */
  public static Optional<DiskOwner> find(NodeSettings settings) throws SetupException {
    List<DiskOwner> owners = all(settings);
    if (owners.stream().map(owner -> List.of(owner.server, owner.cluster)).distinct().count() > 1) {
      throw new SetupException(
          "the disks below %s belong to several servers or clusters (%s); unmount those of the others"
              .formatted(
                  settings.get(ServerSettings.STORE_DISKS),
                  Words.listed(owners.stream().map(DiskOwner::server).toList())));
    }
    return owners.stream().findFirst();
  }

  /**
   * Present if the data directory is new, and disks bear the id that the settings give this server.
   */
  public static Optional<DiskOwner> ofNewDataDirectory(NodeSettings settings) {
    String id = settings.get(ServerSettings.SERVER_ID);
    boolean mayBeLost =
        !id.isEmpty()
            && settings.get(ServerSettings.STORE_REPLACES).isEmpty()
            && DataDirectory.isNew(Path.of(settings.get(ServerSettings.DATA_DIR)));
    return mayBeLost
        ? all(settings).stream().filter(owner -> owner.server.value().equals(id)).findFirst()
        : Optional.empty();
  }

  /**
   * Refuses a new data directory if the old one may only be unmounted.
   *
   * @throws SetupException if a label names a file system for it that isn't mounted
   */
  public void requireDataMount(NodeSettings settings) throws SetupException {
    Path directory = Path.of(settings.get(ServerSettings.DATA_DIR));
    for (DiskLabel label : labels(settings)) {
      try {
        if (label.lacksDataMount(directory)) {
          throw new SetupException(
              "%s is empty, and was on a file system at %s; mount that. If it is lost for good, mount a new one there, or set store.replaces=%s"
                  .formatted(directory, label.dataMount(), dataId));
        }
      } catch (IOException e) {
        throw new SetupException("the file system of " + directory + " can't be found: " + e, e);
      }
    }
  }

  private static List<DiskOwner> all(NodeSettings settings) {
    return labels(settings).stream()
        .map(label -> new DiskOwner(label.server(), label.dataId(), label.cluster()))
        .distinct()
        .toList();
  }

  private static Collection<DiskLabel> labels(NodeSettings settings) {
    return DiskLabel.below(Path.of(settings.get(ServerSettings.STORE_DISKS))).values();
  }
}
