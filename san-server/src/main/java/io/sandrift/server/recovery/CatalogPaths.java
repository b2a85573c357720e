package io.sandrift.server.recovery;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.NameIndex;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.util.List;

/** Which znodes make up the catalog, and where the checks keep theirs. */
public final class CatalogPaths {
  public static final String ACCESS = Ensemble.ROOT + "/access";
  public static final String DELETED = Ensemble.ROOT + "/deleted";
  public static final String DISKS = Ensemble.ROOT + "/disks";
  public static final String DISK_COUNTERS = Ensemble.ROOT + "/disk-counters";
  public static final String HOMES = Ensemble.ROOT + "/homes";
  public static final String DRAINING = Ensemble.ROOT + "/draining";
  public static final String IMPORTS = Ensemble.ROOT + "/imports";
  public static final String WRITERS = Ensemble.ROOT + "/writers";
  public static final String USERS = Ensemble.ROOT + "/users";

  public static final String BACKUP_TARGETS = Ensemble.ROOT + "/backup-targets";
  public static final String BACKUP_SCHEDULES = Ensemble.ROOT + "/backup-schedules";
  public static final String BACKUP_STATUSES = Ensemble.ROOT + "/backup-statuses";
  public static final String BACKUP_STANDBYS = Ensemble.ROOT + "/backup-standbys";
  public static final String BACKUP_JOBS = Ensemble.ROOT + "/backup-jobs";
  public static final String BACKUP_LEDGERS = Ensemble.ROOT + "/backup-ledgers";

  /** The trees that servers save, and that a recovery puts back. */
  public static final List<String> SAVED =
      List.of(
          ZooKeeperVolumeCatalog.VOLUMES,
          ZooKeeperVolumeCatalog.MAPS,
          LineageMembers.LINEAGES,
          ZooKeeperVolumeCatalog.SCHEDULES,
          DeletionMarks.SERVERS,
          ACCESS,
          DELETED,
          DISKS,
          HOMES,
          DRAINING,
          IMPORTS,
          BACKUP_TARGETS,
          BACKUP_SCHEDULES,
          BACKUP_STATUSES,
          BACKUP_STANDBYS,
          WRITERS,
          USERS,
          Ensemble.ROOT + "/channels",
          Ensemble.ROOT + "/silences",
          Ensemble.ROOT + "/limits",
          Ensemble.ROOT + "/pass-salt",
          Ensemble.ROOT + "/policies",
          Ensemble.ROOT + "/secret");

  /** The trees that refer to the catalog's state, and that a recovery therefore deletes. */
  public static final List<String> DROPPED =
      List.of(
          BACKUP_JOBS,
          BACKUP_LEDGERS,
          NameIndex.NAMES,
          DISK_COUNTERS,
          Ensemble.ROOT + "/nexuses",
          Ensemble.ROOT + "/copies",
          Ensemble.ROOT + "/repartition");

  /** The parent of the next three, which all servers watch. */
  public static final String CLUSTER = Ensemble.ROOT + "/cluster";

  /** Holds the {@link ClusterIdentity}. */
  public static final String IDENTITY = CLUSTER + "/identity";

  /** Holds the {@link CheckedServers}. */
  public static final String CHECKED = CLUSTER + "/checked";

  /** Exists from the first contradiction until a recovery, and holds the reason. */
  public static final String OUTDATED = CLUSTER + "/outdated";

  /** Has a child with each server's counter. */
  public static final String COUNTERS = Ensemble.ROOT + "/counters";

  private CatalogPaths() {}

  /** A server's progress in freeing is a transaction id, and means nothing in another ZooKeeper. */
  static boolean isSaved(String path) {
    return !path.startsWith(CLUSTER)
        && !(path.startsWith(DeletionMarks.SERVERS + "/")
            && path.endsWith("/freed")
            && path.split("/", -1).length == 5);
  }
}
