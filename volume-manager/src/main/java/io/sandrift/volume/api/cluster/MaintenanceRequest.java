package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.ApiRequest;

/** Begins or extends a server's maintenance. */
public record MaintenanceRequest(long seconds, boolean force) implements ApiRequest {}
