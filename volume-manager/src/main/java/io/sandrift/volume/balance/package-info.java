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
 *
 * <p><b>Slow parts.</b> If requests wait over 10 ms for one part, the planner probes that part and
 * a few of its kind. The part is slow if the waits last 10 s, and it does less than a third of what
 * the others do. Reads are compared with reads, writes with writes, and a hard disk only with hard
 * disks. A server is slow if two others say so while hosts work, and its link is that weak or its
 * process stalls for a tenth of the time. {@code SlowPartDetector} has the rules by which a part
 * returns.
 *
 * <p><b>Replacing slow copies.</b> A replacement is built from the healthy copy, and the old copy
 * gets every write until the replacement is complete. A copy is set aside only if it is being
 * written, and its move to another server is in progress. Where all copies of a partition are on
 * slow disks, it is read from one of those, and further moves wait for it. A destination must stay
 * within 75 % with what hosts will add in ten minutes, and within 85 % if a thin volume triples
 * there or reaches its size.
 *
 * <p><b>Moves for space.</b> A copy that hosts write takes its growth along. So it moves for space
 * only to a disk that stays within 85 %, or ends no fuller than the one that it leaves. Once a
 * cluster has added disks, an empty data directory gets nothing. During a rebuild, only full disks
 * are relieved.
 *
 * <p><b>Disk classes.</b> A pinned copy goes to another class in two cases only: its own disk is
 * full, or a new, rebuilt or drained copy finds no space in its class.
 */
@NullMarked
package io.sandrift.volume.balance;

import org.jspecify.annotations.NullMarked;
