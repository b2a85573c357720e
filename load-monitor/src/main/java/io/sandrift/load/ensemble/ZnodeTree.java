package io.sandrift.load.ensemble;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Lists the trees of znodes that Sandrift keeps in ZooKeeper beneath {@link Ensemble#ROOT}. It says
 * what happens to each tree when a volume is deleted, and when the catalog (the cluster's metadata
 * in ZooKeeper) is recovered from the servers' saved copies. {@code
 * docs/contributing/zookeeper-layout.md} describes their contents.
 */
public enum ZnodeTree {
  VOLUMES("volumes", Recovery.SAVES),
  /** A map is deleted with its volume's record, unless an older server deleted the volume. */
  MAPS("maps", Recovery.SAVES, Deletion.WITH_VOLUME),
  LINEAGES("lineages", Recovery.SAVES),
  SCHEDULES("schedules", Recovery.SAVES),
  DATA("data", Recovery.SAVES),
  ACCESS("access", Recovery.SAVES, Deletion.WITH_VOLUME),
  DELETED("deleted", Recovery.SAVES),
  DISKS("disks", Recovery.SAVES),
  HOMES("homes", Recovery.SAVES),
  DRAINING("draining", Recovery.SAVES),
  IMPORTS("imports", Recovery.SAVES, Deletion.WITH_VOLUME),
  DAMAGE("damage", Recovery.SAVES, Deletion.WITH_VOLUME),
  BACKUP_TARGETS("backup-targets", Recovery.SAVES),
  BACKUP_SCHEDULES("backup-schedules", Recovery.SAVES),
  BACKUP_STATUSES("backup-statuses", Recovery.SAVES),
  BACKUP_STANDBYS("backup-standbys", Recovery.SAVES),
  PAIRS("pairs", Recovery.SAVES),
  PAIR_LIMITS("pair-limits", Recovery.SAVES),
  MIRRORS("mirrors", Recovery.SAVES),
  WRITERS("writers", Recovery.SAVES),
  USERS("users", Recovery.SAVES),
  SSO("sso", Recovery.SAVES),
  CHANNELS("channels", Recovery.SAVES),
  SILENCES("silences", Recovery.SAVES),
  AUDIT("audit", Recovery.SAVES),
  LIMITS("limits", Recovery.SAVES),
  BALANCE("balance", Recovery.SAVES),
  PASS_SALT("pass-salt", Recovery.SAVES),
  POLICIES("policies", Recovery.SAVES),
  SECRET("secret", Recovery.SAVES),
  ZONES("zones", Recovery.SAVES),

  BACKUP_JOBS("backup-jobs", Recovery.DROPS),
  BACKUP_LEDGERS("backup-ledgers", Recovery.DROPS),
  CUTS("cuts", Recovery.DROPS),
  NAMES("names", Recovery.DROPS),
  DISK_COUNTERS("disk-counters", Recovery.DROPS),
  FREED("freed", Recovery.DROPS),
  CACHED("cached", Recovery.DROPS, Deletion.WITH_VOLUME),
  NEXUSES("nexuses", Recovery.DROPS, Deletion.WITH_VOLUME),
  COPIES("copies", Recovery.DROPS),
  REPARTITION("repartition", Recovery.DROPS),
  /** A saved copy would bring used tokens back. */
  HOST_TOKENS("host-tokens", Recovery.DROPS),
  PAIR_TOKENS("pair-tokens", Recovery.DROPS),
  /** A saved copy would bring ended sign-ins back. */
  SIGN_INS("sign-ins", Recovery.DROPS),
  SIGN_IN_NONCES("sign-in-nonces", Recovery.DROPS),

  CLUSTER("cluster", Recovery.OWNS),
  COUNTERS("counters", Recovery.OWNS),
  RECOVERY("recovery", Recovery.OWNS),
  RECOVERY_LOCK("recovery-lock", Recovery.OWNS),

  SERVERS("servers", Recovery.LEAVES),
  LOAD("load", Recovery.LEAVES),
  NODES("nodes", Recovery.LEAVES),
  ENSEMBLE("ensemble", Recovery.LEAVES),
  ELECTION("election", Recovery.LEAVES),
  MASTER("master", Recovery.LEAVES),
  INTAKES("intakes", Recovery.LEAVES),
  DESIGNATIONS("designations", Recovery.LEAVES),
  GROUP_PORTALS("group-portals", Recovery.LEAVES),
  PATHS("paths", Recovery.LEAVES),
  SIDES("sides", Recovery.LEAVES),
  ALERTS("alerts", Recovery.LEAVES),
  OUTBOXES("outboxes", Recovery.LEAVES),
  RESTART_LOCK("restart-lock", Recovery.LEAVES),
  QUOTA_LOCKS("quota-locks", Recovery.LEAVES);

  /** What a recovery of the catalog does with a tree. */
  public enum Recovery {
    /** Servers save the tree on their disks, and a recovery puts it back. */
    SAVES,
    /** The tree refers to the catalog's state, so a recovery deletes it. */
    DROPS,
    /** The checks and the recovery keep their own records in the tree. */
    OWNS,
    /** The tree stays as it is. */
    LEAVES
  }

  private enum Deletion {
    /**
     * The tree's children are named by volume ids, and are removed with a deleted volume's deletion
     * marker.
     */
    WITH_VOLUME,
    BY_ITS_OWNER
  }

  private final String znodeName;
  private final Recovery recovery;
  private final Deletion deletion;

  ZnodeTree(String znodeName, Recovery recovery) {
    this(znodeName, recovery, Deletion.BY_ITS_OWNER);
  }

  ZnodeTree(String znodeName, Recovery recovery, Deletion deletion) {
    this.znodeName = znodeName;
    this.recovery = recovery;
    this.deletion = deletion;
  }

  /** The paths of the trees that a recovery treats in that way. */
  public static List<String> paths(Recovery recovery) {
    return pathsOf(tree -> tree.recovery == recovery);
  }

  /** The paths of the trees in which the child with a deleted volume's id is to be removed. */
  public static List<String> pathsByVolumeId() {
    return pathsOf(tree -> tree.deletion == Deletion.WITH_VOLUME);
  }

  private static List<String> pathsOf(Predicate<ZnodeTree> isWanted) {
    return Arrays.stream(values()).filter(isWanted).map(ZnodeTree::path).toList();
  }

  /** The last part of the path, such as {@code pass-salt}. */
  public String znodeName() {
    return znodeName;
  }

  public String path() {
    return Ensemble.ROOT + "/" + znodeName;
  }
}
