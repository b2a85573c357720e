package io.sandrift.volume.api.disks;

import io.sandrift.volume.api.ApiRequest;

/** Removes a disk. */
public record DiskRemovalRequest(boolean acceptLoss) implements ApiRequest {}
