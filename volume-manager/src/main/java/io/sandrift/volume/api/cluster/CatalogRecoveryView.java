package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.OpenEnum;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a recovery of the catalog would do, or has done.
 *
 * @param catalog before the recovery. unconfirmed: some servers haven't checked ZooKeeper;
 *     outdated: it is empty, or older than a disk
 * @param reason why something is to be done; null if nothing is
 * @param obstacle why the recovery can't be made now, and what to do; null if it can
 */
public record CatalogRecoveryView(
    OpenEnum<CatalogState> catalog,
    @Nullable String reason,
    @Nullable String obstacle,
    boolean mayLoseData,
    List<Server> servers,
    List<Volume> volumes) {

  /** The state of the catalog in ZooKeeper. */
  public enum CatalogState {
    CURRENT,
    UNCONFIRMED,
    OUTDATED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Whether a server's disks take part in the recovery. */
  public enum ServerState {
    ANSWERS,
    MISSING,
    OFF,
    OLD_DISK;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** How certain the recovery of a volume is. */
  public enum VolumeState {
    DECIDED,
    UNDECIDED,
    CONFLICT,
    WAITING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A server's part in the recovery.
   *
   * @param state a rebuild abandons the copies of servers that are off or have an old disk
   */
  public record Server(String id, OpenEnum<ServerState> state) {}

  /**
   * The outcome for a volume.
   *
   * @param state undecided: a server that doesn't count may have newer data; conflict: changes made
   *     in the old ZooKeeper are lost; waiting: closed until more servers have checked ZooKeeper
   */
  public record Volume(String name, OpenEnum<VolumeState> state) {}
}
