package io.sandrift.server.monitoring.alert;

import java.time.Duration;

/**
 * The types of alert that servers raise, each with its name, severity and delay. Each needs a row
 * in docs/troubleshooting/operating.md, and a rule in observability/alerts.yaml that passes it on;
 * tests check both.
 */
public enum AlertType {
  SERVER_DOWN("ServerDown", "critical", Duration.ofSeconds(10)),
  VOLUME_UNREACHABLE("VolumeUnreachable", "critical", Duration.ofSeconds(10)),
  WRITES_WAITING("WritesWaiting", "critical", Duration.ofSeconds(10)),
  LINK_FAULTY("LinkFaulty", "critical", Duration.ofSeconds(5)),
  COPIES_MISSING("CopiesMissing", "warning", Duration.ofSeconds(30)),
  SINGLE_COPY("SingleCopy", "warning", Duration.ofSeconds(30)),
  MIN_IN_SYNC_LOW("MinInSyncLow", "warning", Duration.ofSeconds(30)),
  NO_SPACE_FOR_COPY("NoSpaceForCopy", "warning", Duration.ofSeconds(30)),
  REBUILD_STALLED("RebuildStalled", "critical", Duration.ofMinutes(30)),
  DISK_FAILED("DiskFailed", "critical", Duration.ZERO),
  DISK_MISSING("DiskMissing", "critical", Duration.ZERO),
  DISK_FULL("DiskFull", "critical", Duration.ofSeconds(30)),
  DISK_HUNG("DiskHung", "critical", Duration.ofSeconds(5)),
  DISK_SLOW("DiskSlow", "warning", Duration.ZERO),
  DISK_FAILING("DiskFailing", "warning", Duration.ZERO),
  DISK_WORN("DiskWorn", "warning", Duration.ZERO),
  DISK_HOT("DiskHot", "warning", Duration.ZERO),
  DISK_UNENCRYPTED("DiskUnencrypted", "warning", Duration.ofSeconds(5)),
  DISK_KEY_UNSAVED("DiskKeyUnsaved", "warning", Duration.ZERO),
  DISK_KEY_OLD("DiskKeyOld", "warning", Duration.ZERO),
  SERVER_SLOW("ServerSlow", "warning", Duration.ZERO),
  MINIMUM_UNMET("MinimumUnmet", "warning", Duration.ofSeconds(5)),
  CHECKSUM_ERRORS("ChecksumErrors", "warning", Duration.ZERO),
  BLOCKS_DAMAGED("BlocksDamaged", "critical", Duration.ofSeconds(30)),
  COPIES_DIFFERED("CopiesDiffered", "critical", Duration.ZERO),
  OVERCOMMITTED("Overcommitted", "warning", Duration.ZERO),
  SAFE_SPACE_LOW("SafeSpaceLow", "warning", Duration.ofSeconds(10)),
  SAVINGS_AT_RISK("SavingsAtRisk", "warning", Duration.ZERO),
  ZONE_AT_RISK("ZoneAtRisk", "warning", Duration.ofSeconds(30)),
  STORE_FULL_SOON("StoreFullSoon", "warning", Duration.ZERO),
  STORE_FILLING("StoreFilling", "warning", Duration.ZERO),
  STORE_FULL("StoreFull", "critical", Duration.ZERO),
  SATURATED("Saturated", "warning", Duration.ofMinutes(10)),
  IMBALANCED("Imbalanced", "warning", Duration.ofMinutes(15)),
  STORE_STALLED("StoreStalled", "warning", Duration.ofMinutes(5)),
  LATENCY_HIGH("LatencyHigh", "warning", Duration.ofMinutes(10)),
  SERVER_IMPAIRED("ServerImpaired", "warning", Duration.ofSeconds(20)),
  FLUSH_SLOW("FlushSlow", "warning", Duration.ofMinutes(10)),
  SERVER_STARVED("ServerStarved", "warning", Duration.ZERO),
  MEMORY_SHORT("MemoryShort", "warning", Duration.ofMinutes(10)),
  HOST_NEVER_FLUSHES("HostNeverFlushes", "warning", Duration.ZERO),
  DISK_RESTORED("DiskRestored", "warning", Duration.ZERO),
  CATALOG_RESTORED("CatalogRestored", "warning", Duration.ZERO),
  CATALOG_OUTDATED("CatalogOutdated", "critical", Duration.ZERO),
  CERTIFICATE_EXPIRING("CertificateExpiring", "warning", Duration.ZERO),
  TOKEN_EXPIRING("TokenExpiring", "warning", Duration.ZERO),
  TOKEN_EXPIRED("TokenExpired", "critical", Duration.ZERO),
  SSO_PROVIDER_FAILING("SsoProviderFailing", "warning", Duration.ofMinutes(1)),
  ZOOKEEPER_MEMBER_DOWN("ZooKeeperMemberDown", "warning", Duration.ofSeconds(30)),
  RESTART_NEEDED("RestartNeeded", "warning", Duration.ofSeconds(30)),
  INTERNAL_ERROR("InternalError", "warning", Duration.ZERO),
  CLOCK_WRONG("ClockWrong", "warning", Duration.ZERO),
  SCHEDULE_FAILING("ScheduleFailing", "warning", Duration.ofMinutes(10)),
  SNAPSHOT_LIMIT_NEAR("SnapshotLimitNear", "warning", Duration.ZERO),
  BACKUP_OVERDUE("BackupOverdue", "warning", Duration.ofMinutes(1)),
  BACKUP_FAILED("BackupFailed", "warning", Duration.ZERO),
  BACKUP_VERIFICATION_FAILED("BackupVerificationFailed", "critical", Duration.ZERO),
  BACKUP_AFTER_LOSS("BackupAfterLoss", "critical", Duration.ZERO),
  STANDBY_BEHIND("StandbyBehind", "warning", Duration.ZERO),
  MIRROR_BEHIND("MirrorBehind", "warning", Duration.ofSeconds(30)),
  MIRROR_NOT_READY("MirrorNotReady", "warning", Duration.ofSeconds(30)),
  MIRROR_UNREACHABLE("MirrorUnreachable", "critical", Duration.ofSeconds(45)),
  MIRROR_SOURCE_LOST("MirrorSourceLost", "critical", Duration.ofSeconds(10)),
  MIRROR_SPLIT("MirrorSplit", "critical", Duration.ofSeconds(10)),
  AUDIT_FORWARDING_FAILING("AuditForwardingFailing", "warning", Duration.ofMinutes(5)),
  AUDIT_BACKLOG_HIGH("AuditBacklogHigh", "critical", Duration.ZERO),
  AUDIT_COPY_FAILING("AuditCopyFailing", "warning", Duration.ofMinutes(5)),
  ZOOKEEPER_AWAY("ZooKeeperAway", "critical", Duration.ofSeconds(10));

  /**
   * Skips the alerts' delays of up to half an hour, so that system tests see them within seconds.
   */
  public static final boolean SKIP_DELAYS = Boolean.getBoolean("sandrift.hurry-alerts");

  private final String title;
  final String severity;

  /** How long the trouble must last before the alert is raised. */
  final Duration delay;

  AlertType(String title, String severity, Duration delay) {
    this.title = title;
    this.severity = severity;
    this.delay = delay;
  }

  /** As the API writes it. */
  @Override
  public String toString() {
    return title;
  }
}
