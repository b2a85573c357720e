package io.sandrift.volume.api.backups;

import io.sandrift.volume.api.ApiRequest;

/** Deletes the old backups of volumes that the cluster no longer has. */
public record ExpirationRequest(String olderThan, boolean includeManual, boolean dryRun)
    implements ApiRequest {}
