package io.sandrift.volume.api.disks;

import io.sandrift.volume.api.ApiRequest;

/**
 * Lets a disk take copies again.
 *
 * @param allowPlain even without encryption in a cluster that encrypts; only for admins
 */
public record DiskUndrainRequest(boolean allowPlain) implements ApiRequest {}
