package io.sandrift.volume.api.backups;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * The backups at a target. Those of one volume are together, the oldest first.
 *
 * @param warnings why backups may be hidden
 */
public record BackupList(
    List<BackupView> backups, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {}
