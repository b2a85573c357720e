/**
 * The audit log: changes, refused logins, servers that joined and left, and alerts. Each server
 * keeps its own files; the admin API gathers them.
 *
 * <p>Called on any thread that may wait for the disk; refused logins are noted on event loops.
 */
@NullMarked
package io.sandrift.server.monitoring.audit;

import org.jspecify.annotations.NullMarked;
