package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.OpenEnum;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a recovery of the catalog would do, or has done.
 *
 * @param reason why something is to be done; null if nothing is
 * @param obstacle why it can't be done now; null if it can
 */
@AnswerOf({"GET /v1/cluster/recovery", "POST /v1/cluster/recovery"})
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

  /** A server's part in the recovery. */
  public record Server(String id, OpenEnum<ServerState> state) {}

  /** The outcome for a volume. */
  public record Volume(String name, OpenEnum<VolumeState> state) {}
}
