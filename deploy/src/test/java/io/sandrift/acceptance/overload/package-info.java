/**
 * System tests of servers that lack processor time, pause, or get too much work at once.
 *
 * <p>{@code OverloadSearchIT} is the fault search. Each seed draws processor quotas, pauses,
 * volumes, a login storm, a rebuild and a backup for three servers with {@code
 * LoadSensorOptions.REAL}, and takes about two minutes. It prints the hosts' rate as a share of
 * what the quotas allow. It needs root and the cgroup controller {@code cpu}.
 */
package io.sandrift.acceptance.overload;
