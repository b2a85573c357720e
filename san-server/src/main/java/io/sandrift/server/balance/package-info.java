/**
 * Measures disks and links for the planner in {@code io.sandrift.volume.balance}, and carries out
 * what it decides. {@code DataBalancer} plans on the thread {@code balance} of one server; every
 * server's {@code BalanceAgent} answers it on {@code balance-agent}. Called by {@code node} and
 * {@code admin}; steers {@code disks}, {@code replication} and {@code iscsi.qos}.
 */
@NullMarked
package io.sandrift.server.balance;

import org.jspecify.annotations.NullMarked;
