/**
 * Closes volumes that nobody uses, and opens closed ones that need work: a rebuild, a join, a move,
 * or leftovers to be freed. To the rules of replication, closing and opening a volume is a restart
 * of its servers. So no data depend on the decisions made here, only time and memory do.
 *
 * <p>Wired by the node. Runs on {@code idle-volumes}, a thread of its own, which sleeps while no
 * volume can be closed and none needs work. Imports hosting, reconcile, ledger and peer.
 */
@NullMarked
package io.sandrift.server.hosting.idle;

import org.jspecify.annotations.NullMarked;
