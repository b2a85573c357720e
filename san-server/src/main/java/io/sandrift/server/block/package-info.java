/**
 * A volume's bytes as one device, striped over the primaries of its partitions.
 *
 * <p>The SCSI block commands call {@link io.sandrift.server.block.StripedDevice} on their session's
 * event loop. It creates {@linkplain io.sandrift.server.block.BlockRequest requests}, which pass
 * through {@linkplain io.sandrift.server.block.Stage stages}: the route to the primary, the gates
 * of the nexus and of the partition, and the store. The store, the link to another server, and any
 * stages in between are implemented in other packages. This package knows neither SCSI nor files.
 */
@NullMarked
package io.sandrift.server.block;

import org.jspecify.annotations.NullMarked;
