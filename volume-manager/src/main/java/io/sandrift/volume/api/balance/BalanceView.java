package io.sandrift.volume.api.balance;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

/**
 * The data planner's status, and what an administrator has allowed it.
 *
 * @param allowAside whether it may stop writing to a slow copy even if only one other is in sync
 */
public record BalanceView(@JsonUnwrapped PlannerView planner, boolean allowAside) {}
