package io.sandrift.volume.api.backups;

import io.sandrift.volume.api.ApiRequest;

/**
 * Deletes the old backups of volumes that the cluster no longer has.
 *
 * @param olderThan the minimum age of a volume's newest backup, such as 90d
 * @param includeManual also the backups that no schedule made
 * @param dryRun only show what would be deleted
 */
public record ExpirationRequest(String olderThan, boolean includeManual, boolean dryRun)
    implements ApiRequest {}
