/**
 * Closes unused volumes, and opens closed ones that need work: a rebuild, a join, a move, or
 * leftovers to be freed. To the rules of replication, closing and opening a volume is a restart of
 * its servers. So the decisions made here affect only time and memory, never data.
 *
 * <p>Wired by the node. Runs on {@code idle-volumes}, a thread of its own, which sleeps while no
 * volume can be closed and none needs work.
 */
@NullMarked
package io.sandrift.server.hosting.idle;

import org.jspecify.annotations.NullMarked;
