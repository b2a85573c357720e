package io.sandrift.volume.api.disks;

import io.sandrift.volume.api.ApiRequest;

/**
 * Removes a disk.
 *
 * @param acceptLoss even if a dead disk has the only copy of something
 */
public record DiskRemovalRequest(boolean acceptLoss) implements ApiRequest {}
