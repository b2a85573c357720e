/**
 * The data planner, which keeps slow, hot and full disks and servers from slowing hosts down; start
 * at {@link io.sandrift.volume.balance.DataPlanner}.
 *
 * <p>In this package, a <em>part</em> is a disk or a whole server. The <em>heat</em> of a replica
 * or a disk is the number of accesses per second that hosts ask of it. A replica <em>leads</em> if
 * it is its partition's primary.
 *
 * <p>The planner does no I/O. The master and the simulator give it reports and the time, on one
 * thread, and carry out what it returns. Uses only {@code catalog}, {@code placement}, {@code
 * repartition} and {@code text}.
 */
@NullMarked
package io.sandrift.volume.balance;

import org.jspecify.annotations.NullMarked;
