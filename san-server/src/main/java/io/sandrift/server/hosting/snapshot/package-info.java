/**
 * Coordinates snapshots across servers: taking them at one instant, cloning, rollback, listing
 * changed blocks and sizes, and the garbage collection that frees deleted snapshots.
 *
 * <p>The node wires this package. A request runs on its caller's thread, a primary's part in taking
 * a snapshot runs on the thread that receives the call, and everything else has its own threads. It
 * depends on {@code block}, peer calls, the store and volume-manager.
 *
 * <p>See docs/decisions/0012-snapshots.md.
 */
@NullMarked
package io.sandrift.server.hosting.snapshot;

import org.jspecify.annotations.NullMarked;
