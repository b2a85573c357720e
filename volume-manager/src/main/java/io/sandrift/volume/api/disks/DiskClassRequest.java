package io.sandrift.volume.api.disks;

import io.sandrift.volume.api.ApiRequest;

/** Sets the class of a disk. */
public record DiskClassRequest(String diskClass) implements ApiRequest {}
