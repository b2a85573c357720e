/**
 * The state on which all servers of one logical unit must agree: persistent reservations, RESERVE,
 * mode parameters, and undelivered unit attentions.
 *
 * <p>{@link io.sandrift.server.scsi.unit.UnitState} is a value, and {@link
 * io.sandrift.server.scsi.unit.UnitRules} has its pure changes. {@link
 * io.sandrift.server.scsi.unit.SharedUnit} is one server's copy: it decides whether a command may
 * begin, and delivers the events of changes. The implementation of {@link
 * io.sandrift.server.scsi.unit.UnitChanges} makes the servers agree; this package knows neither
 * ZooKeeper nor other servers. Called by the disk's nexuses, from any thread.
 */
@NullMarked
package io.sandrift.server.scsi.unit;

import org.jspecify.annotations.NullMarked;
