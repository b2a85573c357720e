/**
 * A volume's bytes as one device, striped over the primaries of its partitions.
 *
 * <p>The SCSI block commands call {@link io.sandrift.server.block.StripedDevice} on their session's
 * event loop. It creates {@linkplain io.sandrift.server.block.BlockRequest requests}, which pass
 * through {@linkplain io.sandrift.server.block.Stage stages}: the route to the primary, the gates
 * of the nexus and of the partition, and the store. The store, the link to another server, and any
 * stages in between are implemented in other packages. This package knows neither SCSI nor files.
 *
 * <p>A power cut can fall between a write and its flush, and the flush would then succeed without
 * the data. So a copy that may have lost unsynced writes returns with a gap or a loss recorded in
 * its epoch. {@code FlushCheck} compares the epochs of a command's writes with those of its flush,
 * and fails the command if a gap or a loss lies between them. Restores, independent clones and
 * snapshots make the same check, and begin again. A resync or a move between disks needs no such
 * check, because it ends together with the link or the store that it wrote to.
 */
@NullMarked
package io.sandrift.server.block;

import org.jspecify.annotations.NullMarked;
