package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;

/**
 * Begins or extends a server's maintenance.
 *
 * @param seconds how long from now
 * @param force also if volumes can't bear it beside another maintenance
 */
public record MaintenanceRequest(@Schema(minimum = 1, maximum = 604800) long seconds, boolean force)
    implements ApiRequest {}
