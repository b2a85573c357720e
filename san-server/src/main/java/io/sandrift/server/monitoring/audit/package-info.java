/**
 * The audit log: changes, refused logins, servers that joined and left, and alerts. Each server
 * keeps its own files; the admin API gathers them.
 *
 * <p>Called on any thread that may wait for the disk; refused logins are noted on event loops.
 *
 * <p>A request that the user's role forbids is found only by the volume names in it, and one with
 * an unknown token only by its path.
 */
@NullMarked
package io.sandrift.server.monitoring.audit;

import org.jspecify.annotations.NullMarked;
