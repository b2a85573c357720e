/**
 * Snapshots across servers: the cut, rollback, changed blocks and sizes, and the pass that frees
 * deleted snapshots.
 *
 * <p>Wired by the node. A request runs on its caller's thread, a primary's part in a cut on the
 * thread that gets the call, all else on threads of its own. Imports block, peer calls, the store
 * and volume-manager.
 */
@NullMarked
package io.sandrift.server.hosting.snapshot;

import org.jspecify.annotations.NullMarked;
