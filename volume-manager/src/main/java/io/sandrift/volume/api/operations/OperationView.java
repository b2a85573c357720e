package io.sandrift.volume.api.operations;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A long-running operation, such as a drain or a backup.
 *
 * @param id the kind, a hyphen, and a part that is unique within the kind
 * @param target the object of the work
 * @param progress the fraction done, 0 to 1
 * @param detail the subject, progress and outcome, in words
 * @param by the requesting user; empty if not recorded
 * @param ended null while the work continues, or if unknown
 * @param links paths of related resources by name, and the operation's own as {@code self}
 * @param backupWork only for the kind {@code backup}
 */
public record OperationView(
    String id,
    @Schema(values = {"backup", "repartition", "drain", "remove", "move", "clone"}) String kind,
    String target,
    OpenEnum<OperationState> state,
    @Schema(minimum = 0, maximum = 1) double progress,
    String detail,
    String by,
    @Nullable Instant started,
    @Nullable Instant ended,
    Map<String, String> links,
    @JsonUnwrapped @Nullable BackupWork backupWork) {

  /**
   * What a backup job adds to its operation.
   *
   * @param action what the job does, such as {@code create} or {@code restore}
   * @param server of a backup job: the server that leads it
   * @param readBytes of a backup job
   * @param writtenBytes of a backup job
   * @param volumes of a backup job
   * @param backup the id of the backup that the job creates
   */
  public record BackupWork(
      @Schema(values = {"create", "restore", "follow", "verify", "collect"}) String action,
      String server,
      long readBytes,
      long writtenBytes,
      List<String> volumes,
      @Nullable String backup) {}

  public OperationView with(BackupWork work) {
    return new OperationView(
        id, kind, target, state, progress, detail, by, started, ended, links, work);
  }
}
