/**
 * The steps that all standby volumes have in common, whether they follow backups or a mirror:
 * creating a closed volume, fencing its writers, and returning it to its last complete state.
 *
 * <p>Called by {@code backup} and {@code mirroring}, on threads that may block. What a closed
 * volume refuses is in {@link io.sandrift.server.iscsi.access.MarkRules}.
 */
@NullMarked
package io.sandrift.server.hosting.standby;

import org.jspecify.annotations.NullMarked;
