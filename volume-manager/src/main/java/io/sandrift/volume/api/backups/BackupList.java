package io.sandrift.volume.api.backups;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/**
 * The backups at a target. Those of one volume are together, the oldest first.
 *
 * @param warnings why backups may be hidden
 */
@AnswerOf("GET /v1/backup-targets/{target}/backups")
public record BackupList(
    List<BackupView> backups, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {}
