/**
 * Keeps a logical unit's SCSI state, such as its reservations, consistent across all servers. The
 * state is stored in ZooKeeper, is changed there by compare-and-set, and takes effect when all
 * servers have adopted it.
 *
 * <p>The node creates {@link io.sandrift.server.hosting.lun.LogicalUnits}, which gives each
 * presented volume its {@link io.sandrift.server.scsi.unit.SharedUnit}. Everything here runs on the
 * thread {@code units}, and never blocks it. This package knows neither sessions nor the store.
 *
 * <p>A volume with a reservation or a registered key answers BUSY once ZooKeeper has been away for
 * two thirds of {@code zookeeper.session-timeout}. After a server is lost, a login to a volume that
 * has used reservations can get BUSY until that server's ZooKeeper session expires. That happens
 * only if the host's server doesn't have the volume open, and either no other server has it open,
 * or a fence is in progress.
 *
 * <p>See docs/decisions/0013-one-logical-unit.md.
 */
@NullMarked
package io.sandrift.server.hosting.lun;

import org.jspecify.annotations.NullMarked;
