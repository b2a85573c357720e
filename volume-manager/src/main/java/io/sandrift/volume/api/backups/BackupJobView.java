package io.sandrift.volume.api.backups;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.operations.OperationView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A job that backs up, restores, verifies or collects.
 *
 * @param before the snapshot of the volume that a restore overwrites
 * @param warnings null in a list
 * @param from the backup that a restore has chosen, as it is listed
 */
public record BackupJobView(
    @JsonUnwrapped OperationView operation,
    @Nullable String before,
    @Nullable List<String> warnings,
    @Nullable BackupView from) {}
