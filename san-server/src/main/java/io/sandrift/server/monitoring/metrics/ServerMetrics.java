package io.sandrift.server.monitoring.metrics;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Declares every metric that a server exports, in the order of the reference page. A metric that
 * isn't declared here is not exported.
 */
public final class ServerMetrics {

  private static final List<Metric> DECLARED = new ArrayList<>();

  // ---- Commands.

  public static final Metric COMMANDS =
      counter("sandrift_commands", "", "kind", "SCSI commands that were answered.");

  public static final Metric COMMAND_SECONDS =
      declare(
          "sandrift_command_seconds",
          Metric.Type.SUMMARY,
          "seconds",
          "kind",
          "Time of a command, from its arrival to the answer.");

  public static final Metric BYTES =
      counter("sandrift_data_bytes", "bytes", "direction", "Bytes read and written by initiators.");

  public static final Metric IN_FLIGHT =
      gauge(
          "sandrift_commands_in_flight",
          "",
          null,
          "Mean number of commands in flight during a sampling window.");

  public static final Metric SESSIONS =
      gauge("sandrift_sessions", "", null, "Sessions of initiators at this server.");

  // ---- Load.

  public static final Metric PRESSURE =
      gauge(
          "sandrift_pressure_ratio",
          "ratio",
          null,
          "How close the server is to its capacity: 0 idle, 1 saturated.");

  public static final Metric PRESSURE_PART =
      gauge(
          "sandrift_pressure_part_ratio",
          "ratio",
          "part",
          "Each part of the pressure, where 1 is saturated; the largest is the pressure.");

  public static final Metric KNEE =
      gauge(
          "sandrift_knee_commands",
          "commands",
          null,
          "Number of commands in flight above which latency rises, learned or set.");

  public static final Metric UNLOADED =
      gauge(
          "sandrift_unloaded_latency_seconds",
          "seconds",
          null,
          "99th percentile of command latency under light load, learned or set; 0 if unknown.");

  public static final Metric SYSTEM_MEAN =
      gauge(
          "sandrift_system_pressure_mean_ratio",
          "ratio",
          null,
          "Mean pressure of the servers that are alive, as this one sees them.");

  public static final Metric SYSTEM_MAX =
      gauge(
          "sandrift_system_pressure_max_ratio",
          "ratio",
          null,
          "Highest pressure among the live servers.");

  public static final Metric IMBALANCE =
      gauge(
          "sandrift_system_imbalance_ratio",
          "ratio",
          null,
          "Largest pressure over the mean, each at least 0.15; 1 is balanced.");

  public static final Metric SERVERS =
      gauge("sandrift_servers", "", "liveness", "Servers that are alive, suspect, or gone lately.");

  // ---- Store.

  public static final Metric STORE_USED =
      gauge("sandrift_store_used_bytes", "bytes", null, "Space that volumes use at this server.");

  public static final Metric STORE_CAPACITY =
      gauge(
          "sandrift_store_capacity_bytes",
          "bytes",
          null,
          "Space that volumes may use at this server.");

  public static final Metric DISK_WORKING =
      gauge(
          "sandrift_disk_working",
          "",
          "disk",
          "1 if the disk works; 0 if it is missing, hangs or has failed.");
  public static final Metric DISK_WAIT =
      gauge(
          "sandrift_disk_wait_seconds",
          "seconds",
          "disk",
          "Recent latency of requests that needed the disk.");
  public static final Metric DISK_MARK_WAITS =
      counter(
          "sandrift_disk_mark_waits",
          "",
          "disk",
          "Writes and copies that had to wait for a sync of their marks.");
  public static final Metric DISK_WRITES =
      counter(
          "sandrift_disk_writes",
          "",
          "way",
          "Writes to this server's disks, by write path and reason, such as logged_durable or synced_large.");
  public static final Metric DISK_SLOW =
      gauge(
          "sandrift_disk_slow",
          "",
          "disk",
          "1 if the disk is much slower than the others of its class.");
  public static final Metric SERVER_SLOW =
      gauge("sandrift_server_slow", "", null, "1 if the other servers find this one slow.");
  public static final Metric DISK_USED =
      gauge("sandrift_disk_used_bytes", "bytes", "disk", "Space that volumes use on the disk.");
  public static final Metric DISK_COMPRESSED =
      gauge(
          "sandrift_disk_compressed_bytes",
          "bytes",
          "disk",
          "Space that compressed data use on the disk.");
  public static final Metric DISK_SAVED =
      gauge(
          "sandrift_disk_saved_bytes",
          "bytes",
          "disk",
          "Space that compression saves on the disk, until hosts overwrite those data.");
  public static final Metric DISK_CAPACITY =
      gauge(
          "sandrift_disk_capacity_bytes",
          "bytes",
          "disk",
          "Space that volumes may use on the disk.");
  public static final Metric STORE_PROMISED =
      gauge(
          "sandrift_store_promised_bytes",
          "bytes",
          null,
          "Provisioned space: what the copies here would use if their volumes were full.");

  public static final Metric STORE_FULL_IN =
      gauge(
          "sandrift_store_full_in_seconds",
          "seconds",
          null,
          "Time until the store is full; ten years if it isn't filling.");

  public static final Metric ALERTS =
      gauge(
          "sandrift_alerts",
          "",
          "alert",
          "Open alerts in the cluster, as 'sandrift cluster alerts' lists them.");

  public static final Metric OWN_ALERTS =
      gauge("sandrift_own_alerts", "", "alert", "Open alerts that concern this server.");

  public static final Metric LOGINS_REFUSED =
      counter("sandrift_logins_refused", "", null, "iSCSI logins that this server has refused.");

  public static final Metric STORE_DIRTY =
      gauge(
          "sandrift_store_dirty_bytes",
          "bytes",
          null,
          "Bytes written in the last 30 seconds and not yet flushed.");

  public static final Metric STORE_FLUSHES =
      counter("sandrift_store_flushes", "", null, "Syncs of the store, each for many flushes.");

  public static final Metric STORE_FLUSH_SECONDS =
      counter("sandrift_store_flush_seconds", "seconds", null, "Total time of the store's syncs.");

  public static final Metric STORE_DAMAGE_FOUND =
      counter(
          "sandrift_store_checksum_errors",
          "",
          null,
          "Blocks of 4 KiB that reads or the scrub have found damaged.");

  public static final Metric STORE_DAMAGED =
      gauge(
          "sandrift_store_damaged_blocks",
          "",
          null,
          "Damaged blocks that have not been repaired from another copy.");

  public static final Metric SCRUB_READ =
      counter("sandrift_scrub_read_bytes", "bytes", null, "Bytes that scrubs have checked.");

  public static final Metric SCRUB_DIFFERING =
      counter(
          "sandrift_scrub_differing_bytes",
          "bytes",
          null,
          "Bytes that scrubs have found to differ between in-sync copies.");

  public static final Metric SCRUB_ENDED =
      gauge(
          "sandrift_scrub_ended_timestamp_seconds",
          "seconds",
          null,
          "When the last complete scrub ended, since 1970; 0 if none has.");

  public static final Metric STORE_STALLED =
      gauge(
          "sandrift_store_stalled_ratio",
          "ratio",
          null,
          "1 while every disk either takes no new copies, or has its writes stalled by its extent index.");

  // ---- Machine and process.

  public static final Metric CPU =
      gauge(
          "sandrift_cpu_ratio",
          "ratio",
          null,
          "Share of the machine's processors that the server uses.");

  public static final Metric NETWORK =
      gauge(
          "sandrift_network_ratio",
          "ratio",
          null,
          "Share of the network's speed that the server uses; 0 if the speed is unknown.");

  public static final Metric PAUSED =
      counter(
          "sandrift_paused_seconds",
          "seconds",
          null,
          "Time in which the whole server stood still, apart from garbage collection.");

  public static final Metric TIMEOUT_STRETCH =
      gauge(
          "sandrift_timeout_stretch",
          "",
          null,
          "Multiplier of the server's timeouts, from 1 to 10; above 1 while it is short of processor time.");

  public static final Metric CPU_THROTTLED =
      counter(
          "sandrift_cpu_throttled_seconds",
          "seconds",
          null,
          "Time for which the cgroup's CPU limit stopped the server, summed over the processors.");

  public static final Metric CPU_STALLED =
      counter(
          "sandrift_cpu_stalled_seconds",
          "seconds",
          null,
          "Time in which the server's whole cgroup waited for a processor; 0 without cgroup v2.");

  public static final Metric MAJOR_FAULTS =
      counter(
          "sandrift_major_page_faults",
          "",
          null,
          "Memory pages that the server had to read from a disk.");

  public static final Metric SWAPPED =
      gauge("sandrift_swapped_bytes", "bytes", null, "The server's memory that is in swap.");

  public static final Metric INTERNAL_ERRORS =
      counter(
          "sandrift_internal_errors",
          "",
          null,
          "Unexpected exceptions. Each is a bug in Sandrift.");

  public static final Metric GC_PAUSE =
      gauge(
          "sandrift_gc_pause_ratio", "ratio", null, "Share of a window spent collecting garbage.");

  public static final Metric GC_SECONDS =
      counter("sandrift_gc_seconds", "seconds", null, "Time spent collecting garbage.");

  public static final Metric HEAP_USED =
      gauge("sandrift_heap_used_bytes", "bytes", null, "Java heap in use.");

  public static final Metric HEAP_MAX =
      gauge("sandrift_heap_max_bytes", "bytes", null, "Maximum size of the Java heap.");

  public static final Metric BUFFERS =
      gauge(
          "sandrift_direct_buffers_bytes",
          "bytes",
          null,
          "Memory of direct buffers outside of the heap, Netty's own included.");

  public static final Metric DATA_IN_FLIGHT =
      gauge(
          "sandrift_data_in_flight_bytes",
          "bytes",
          null,
          "Data in flight at this server that wait for a disk, a server or an initiator.");

  public static final Metric DATA_IN_FLIGHT_MAX =
      gauge(
          "sandrift_data_in_flight_max_bytes",
          "bytes",
          null,
          "Limit on data in flight; see limits.bytes-in-flight.");

  public static final Metric DATA_WAITS =
      counter(
          "sandrift_data_in_flight_waits",
          "",
          null,
          "Times that I/O waited for the limit on data in flight.");

  public static final Metric THREADS =
      gauge("sandrift_threads", "", null, "Threads of the process.");

  // ---- Replicas.

  public static final Metric VOLUMES =
      gauge("sandrift_volumes", "", "state", "Volumes of the cluster in each state of redundancy.");

  public static final Metric VOLUME_COPIES =
      gauge(
          "sandrift_volume_copies",
          "",
          "volume",
          "In-sync copies of the volume's weakest partition. Redundancy metrics cover the 500 worst volumes.");

  public static final Metric VOLUME_COPIES_WANTED =
      gauge("sandrift_volume_copies_wanted", "", "volume", "Copies that the volume should have.");

  public static final Metric VOLUME_IN_MAINTENANCE =
      gauge(
          "sandrift_volume_in_maintenance",
          "",
          "volume",
          "1 if the volume lacks only copies at servers in maintenance, else 0.");

  public static final Metric VOLUMES_IN_MAINTENANCE =
      gauge(
          "sandrift_volumes_in_maintenance",
          "",
          null,
          "Volumes that lack only copies at servers in maintenance.");

  public static final Metric SERVERS_OFF_FOR_MAINTENANCE =
      gauge(
          "sandrift_servers_off_for_maintenance",
          "",
          null,
          "Servers that are in maintenance, and don't run.");

  public static final Metric VOLUME_MIN_IN_SYNC =
      gauge(
          "sandrift_volume_min_in_sync",
          "",
          "volume",
          "In-sync copies below which the volume's writes wait.");

  public static final Metric VOLUME_ONLINE =
      gauge(
          "sandrift_volume_online",
          "",
          "volume",
          "1 if all the volume's data can be reached, else 0.");

  public static final Metric VOLUME_SHARING_A_ZONE =
      gauge(
          "sandrift_volume_partitions_sharing_zone",
          "",
          "volume",
          "Partitions of the volume that have two copies in one zone.");

  public static final Metric VOLUME_REBUILD_BYTES =
      gauge(
          "sandrift_volume_rebuild_left_bytes",
          "bytes",
          "volume",
          "Bytes that the volume's rebuild has yet to copy.");

  public static final Metric VOLUME_REBUILD_SECONDS =
      gauge(
          "sandrift_volume_rebuild_left_seconds",
          "seconds",
          "volume",
          "Remaining time of the rebuild at the current rate; 0 while nothing is copied.");

  public static final Metric SCHEDULES_FAILING =
      gauge(
          "sandrift_snapshot_schedules_failing",
          "",
          null,
          "Schedules of snapshots in the cluster whose last run failed, or that are overdue.");
  public static final Metric MIRROR_LAG =
      gauge(
          "sandrift_mirror_lag_seconds",
          "seconds",
          null,
          "The longest lag among the cluster's mirrors.");
  public static final Metric MIRRORS_BEHIND =
      gauge(
          "sandrift_mirrors_behind",
          "",
          null,
          "Mirrors in the cluster that have fallen behind, or wait for an administrator.");
  public static final Metric MIRRORS_SPLIT =
      gauge(
          "sandrift_mirrors_split",
          "",
          null,
          "Mirrors in the cluster that are active at both sites.");
  public static final Metric MIRROR_RECEIVED =
      counter(
          "sandrift_mirror_received_bytes",
          "bytes",
          null,
          "Bytes that this server has received from paired sites, after compression.");
  public static final Metric MIRROR_SENT =
      counter(
          "sandrift_mirror_sent_bytes",
          "bytes",
          null,
          "Bytes that this server has sent to paired sites, after compression.");
  public static final Metric MIRROR_COPIED =
      counter(
          "sandrift_mirror_copied_bytes",
          "bytes",
          null,
          "Bytes of volumes that this server has fetched from paired sites, before compression.");
  public static final Metric BACKUP_READ =
      counter(
          "sandrift_backup_read_bytes",
          "bytes",
          null,
          "Bytes that this server's backup jobs have read from volumes and targets.");
  public static final Metric BACKUP_WRITTEN =
      counter(
          "sandrift_backup_written_bytes",
          "bytes",
          null,
          "Bytes that this server's backup jobs have written to targets and volumes.");
  public static final Metric BACKUPS_OVERDUE =
      gauge(
          "sandrift_backups_overdue",
          "",
          null,
          "Volumes in the cluster whose scheduled backup is overdue, once for each target.");
  public static final Metric BACKUPS_FAILED =
      gauge(
          "sandrift_backups_failed",
          "",
          null,
          "Backups, standby volumes and collections in the cluster whose last job failed.");
  public static final Metric BACKUPS_UNVERIFIED =
      gauge(
          "sandrift_backups_verification_failed",
          "",
          null,
          "Volumes with damaged backups, or whose scheduled verification couldn't finish.");
  public static final Metric VOLUMES_WITHOUT_BACKUP =
      gauge(
          "sandrift_volumes_without_backup",
          "",
          null,
          "Volumes in the cluster that have no backup at any target.");
  public static final Metric VOLUMES_OPEN =
      gauge(
          "sandrift_volumes_open",
          "",
          null,
          "Volumes that are open at this server; see volume.keep-open.");
  public static final Metric VOLUMES_BACKLOG =
      gauge(
          "sandrift_volumes_backlog",
          "",
          null,
          "Volumes with copies here that wait for a rebuild, a catch-up or a move, or are in one.");
  public static final Metric REPLICA_COPIED =
      counter(
          "sandrift_replica_copied_bytes",
          "bytes",
          null,
          "Bytes that this server has sent to replicas that catch up.");

  public static final Metric TAKEOVERS =
      counter(
          "sandrift_takeovers",
          "",
          null,
          "Times that this server has taken a partition over from another one.");

  public static final Metric CERTIFICATE_LEFT =
      gauge(
          "sandrift_certificate_left_seconds",
          "seconds",
          null,
          "Time until the first of this server's certificates expires; +Inf without TLS.");

  // ---- Limits, and the use of the 500 busiest volumes that have sessions here.

  public static final Metric VOLUME_COMMANDS =
      counter(
          "sandrift_volume_commands",
          "",
          "volume",
          "Commands of the volume that this server has answered; the 500 busiest volumes.");

  public static final Metric VOLUME_LOCAL_READS =
      counter(
          "sandrift_volume_local_reads",
          "",
          "volume",
          "Reads of the volume and its linked clones that this server has answered from its own copy.");

  public static final Metric VOLUME_FORWARDED_READS =
      counter(
          "sandrift_volume_forwarded_reads",
          "",
          "volume",
          "Reads of the volume and its linked clones that this server has forwarded.");

  public static final Metric VOLUME_TRANSFERRED =
      counter(
          "sandrift_volume_transferred_bytes",
          "bytes",
          "volume",
          "Bytes of the volume read and written through this server.");

  public static final Metric VOLUME_LIMITED =
      counter(
          "sandrift_volume_limited_seconds",
          "seconds",
          "volume",
          "Time that the volume's commands have waited for its limit at this server.");

  public static final Metric VOLUME_MAX_IOPS =
      gauge(
          "sandrift_volume_max_iops",
          "",
          "volume",
          "The volume's limit of reads and writes a second, over all servers; 0 for none.");

  public static final Metric VOLUME_MAX_BANDWIDTH =
      gauge(
          "sandrift_volume_max_bytes_per_second",
          "",
          "volume",
          "The volume's limit of bandwidth, over all servers; 0 for none.");

  public static final Metric VOLUME_MIN_IOPS =
      gauge(
          "sandrift_volume_min_iops",
          "",
          "volume",
          "The volume's min-iops, which the planner keeps; 0 for none.");

  public static final Metric GUARANTEED_IOPS =
      gauge(
          "sandrift_guaranteed_iops",
          "",
          null,
          "Sum of the min-iops of the volumes that have sessions at this server.");

  // ---- Background work.

  public static final Metric WORKER_QUEUED =
      gauge(
          "sandrift_worker_queued_tasks", "", "worker", "Tasks that wait for a background worker.");

  public static final Metric WORKER_TASKS =
      counter("sandrift_worker_tasks", "", "worker", "Tasks that the worker has begun.");

  public static final Metric WORKER_DELAY =
      counter(
          "sandrift_worker_delay_seconds",
          "seconds",
          "worker",
          "Total delay before the worker's tasks began.");

  public static final Metric WORKER_LAST_SUCCESS =
      gauge(
          "sandrift_worker_last_success_timestamp_seconds",
          "seconds",
          "worker",
          "When a task of the worker last ended normally, in Unix time; 0 for never.");

  public static final Metric WORKER_LAST_FAILURE =
      gauge(
          "sandrift_worker_last_failure_timestamp_seconds",
          "seconds",
          "worker",
          "When a task of the worker last failed with an exception, in Unix time; 0 for never.");

  // ---- Gossip.

  public static final Metric ZOOKEEPER_CONNECTED =
      gauge(
          "sandrift_zookeeper_connected",
          "",
          null,
          "1 while this server reaches ZooKeeper, else 0.");

  public static final Metric GOSSIP_WRITES =
      counter("sandrift_gossip_writes", "", null, "Load samples that this server has published.");

  public static final Metric GOSSIP_BYTES_WRITTEN =
      counter(
          "sandrift_gossip_written_bytes", "bytes", null, "Bytes of the published load samples.");

  public static final Metric GOSSIP_READS =
      counter(
          "sandrift_gossip_reads", "", null, "Requests to ZooKeeper that read others' samples.");

  public static final Metric GOSSIP_SAMPLES =
      counter("sandrift_gossip_samples", "", null, "Load samples read from other servers.");

  public static final Metric GOSSIP_BYTES_READ =
      counter("sandrift_gossip_read_bytes", "bytes", null, "Bytes of the load samples read.");

  public static final Metric GOSSIP_NOTIFICATIONS =
      counter("sandrift_gossip_notifications", "", null, "Change notifications from ZooKeeper.");

  public static final Metric GOSSIP_FAILURES =
      counter("sandrift_gossip_failures", "", null, "Writes and reads of samples that failed.");

  private ServerMetrics() {}

  /** All metrics, in the order of their declaration. */
  public static List<Metric> all() {
    return List.copyOf(DECLARED);
  }

  private static Metric counter(String name, String unit, @Nullable String label, String sentence) {
    return declare(name, Metric.Type.COUNTER, unit, label, sentence);
  }

  private static Metric gauge(String name, String unit, @Nullable String label, String sentence) {
    return declare(name, Metric.Type.GAUGE, unit, label, sentence);
  }

  private static Metric declare(
      String name, Metric.Type type, String unit, @Nullable String label, String sentence) {
    Metric metric = new Metric(name, type, unit, label, sentence);
    DECLARED.add(metric);
    return metric;
  }
}
