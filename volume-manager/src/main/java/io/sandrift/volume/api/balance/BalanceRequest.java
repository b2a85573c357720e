package io.sandrift.volume.api.balance;

import io.sandrift.volume.api.ApiRequest;

/** Sets how much the planner may do. */
public record BalanceRequest(String mode, boolean allowAside) implements ApiRequest {}
