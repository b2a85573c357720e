/**
 * Space accounting: how full disks and servers are, and which of them may receive a replica. No
 * I/O, no clock, no shared state.
 *
 * <p>Called by all code that moves replicas or warns about space, on any thread.
 *
 * <p>Above 85 %, a disk gets no copies for the sake of speed, class or zone. Above 90 %, new copies
 * prefer other disks, also of another class. Above 97 %, partitions of unpinned volumes leave
 * first. Only three kinds of move take a server beyond 90 %, and up to 98 %: a plan or a drain that
 * an administrator starts, the rescue of a last copy from a failing drive, and a move off a disk
 * that is about to refuse writes. The trash counts as free, except for its own purge, which no
 * balancing move causes.
 *
 * <p>A zone has free space while one of its servers stays under 85 %, and can bear the growth of
 * thin volumes. So a zone may be provisioned to 90 % of its space, or to twice the cluster's
 * percentage. For example, two servers of 4 TB in one rack hold 6 TB of provisioned space, and a
 * server of 1 TB joins in another rack. The cluster is 67 % provisioned, so the new server takes
 * copies until it is 133 % provisioned. Once a server is above 90 %, or above 85 % while copies are
 * missing, the planner moves copies off it even if they then share a zone.
 */
@NullMarked
package io.sandrift.volume.space;

import org.jspecify.annotations.NullMarked;
