/**
 * The disks of one server, and the way from a partition to its <em>location</em>: the one disk that
 * has this server's copy of it. Each disk has a store and a ledger.
 *
 * <p>Two rules keep data safe. A copy counts only at its location, and a location that can't be
 * reached is never taken for an empty one.
 *
 * <p>Replication and hosting call it on any thread. The area {@code disks} finds the disks and
 * changes locations. It may import {@code store}, {@code block}, the ledger and the protocol's
 * rules.
 */
@NullMarked
package io.sandrift.server.replication.disks;

import org.jspecify.annotations.NullMarked;
