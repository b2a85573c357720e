/**
 * Closes unused volumes, and opens closed ones that need work: a rebuild, a resync, a move, or
 * orphaned data to be freed. To the replication protocol, closing and opening a volume looks like a
 * restart of its servers. So the decisions made here affect only time and memory, never data.
 *
 * <p>The node wires this package. It runs on its own thread, {@code idle-volumes}, which sleeps
 * while no volume can be closed and none needs work.
 *
 * <p>See docs/decisions/0014-unused-volumes-are-closed.md.
 */
@NullMarked
package io.sandrift.server.hosting.idle;

import org.jspecify.annotations.NullMarked;
