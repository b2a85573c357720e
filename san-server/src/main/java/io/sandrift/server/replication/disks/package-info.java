/**
 * The disks of one server, and the way from a partition to its <em>home</em>: the one disk that has
 * this server's copy of it. Each disk has a store and a ledger.
 *
 * <p>Two rules keep data safe. A copy counts only at its home, and a home that can't be reached is
 * never taken for an empty one.
 *
 * <p>Replication and hosting call it on any thread. The area {@code disks} finds the disks and
 * changes homes. It may import {@code store}, {@code block}, the ledger and the protocol's rules.
 */
@NullMarked
package io.sandrift.server.replication.disks;

import org.jspecify.annotations.NullMarked;
