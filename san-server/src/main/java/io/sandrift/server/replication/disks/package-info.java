/**
 * The disks of one server, and the mapping from each partition to its <em>location</em>: the one
 * disk that holds this server's replica of it. Each disk has a store for data, and a {@code
 * ReplicaMetadataStore} for replica metadata.
 *
 * <p>Two rules keep data safe. A replica's data count only at its location, and a location that
 * can't be reached is never treated as empty.
 *
 * <p>Replication and hosting call this package on any thread. The area {@code disks} finds the
 * disks and changes locations. This package may import {@code store}, {@code block}, {@code ledger}
 * and the rules in {@code protocol}.
 */
@NullMarked
package io.sandrift.server.replication.disks;

import org.jspecify.annotations.NullMarked;
