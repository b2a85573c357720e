package io.sandrift.volume.api.disks;

import io.sandrift.volume.api.ApiRequest;

/** Lets a disk take copies again. */
public record DiskUndrainRequest(boolean allowPlain) implements ApiRequest {}
