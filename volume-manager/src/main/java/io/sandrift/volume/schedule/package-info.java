/**
 * Takes and deletes snapshots on a schedule.
 *
 * <p>A {@code Schedule} decides what is due, {@code Schedules} keeps the schedules in ZooKeeper for
 * the admin API, and the node drives the {@code ScheduleRunner}. The last two block, so they must
 * never run on an event loop.
 */
@NullMarked
package io.sandrift.volume.schedule;

import org.jspecify.annotations.NullMarked;
