package io.sandrift.volume.api.backups;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster's backups.
 *
 * @param paused the standby volumes of mirrors that have a schedule. It starts at the promotion
 * @param withoutBackup the names of the volumes that have no backup
 * @param jobs those that haven't ended
 */
public record BackupStatusView(
    List<BackupTargetView> targets,
    List<BackupScheduleView> schedules,
    List<VolumeHealth> volumes,
    List<Coverage> paused,
    List<String> withoutBackup,
    List<StandbyView> standbys,
    List<BackupJobView> jobs) {

  /**
   * A volume's schedules at one target, and its newest backup there.
   *
   * @param schedules the ids of those that cover it
   * @param every their shortest interval
   * @param newest the id of the newest backup
   * @param taken when that backup was made
   * @param verified when the volume's backups were last verified
   */
  public record Coverage(
      String volume,
      String target,
      List<String> schedules,
      @Nullable String every,
      @Nullable String newest,
      @Nullable Instant taken,
      @Nullable Instant verified) {}

  /**
   * The health of a volume's backups at one target.
   *
   * @param loss whether the volume may have lost data since a backup
   * @param damaged how many of its backups are damaged
   * @param lastError why the last backup or verification failed
   */
  public record VolumeHealth(
      @JsonUnwrapped Coverage coverage,
      boolean overdue,
      boolean loss,
      long damaged,
      @Nullable String lastError) {}
}
