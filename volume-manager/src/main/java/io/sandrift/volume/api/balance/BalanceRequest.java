package io.sandrift.volume.api.balance;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;

/**
 * Sets how much the planner may do.
 *
 * @param allowAside with full: a slow copy may be set aside while only one other is in sync. False
 *     if left out
 */
public record BalanceRequest(
    @Schema(values = {"off", "advise", "roles", "full"}) String mode, boolean allowAside)
    implements ApiRequest {}
