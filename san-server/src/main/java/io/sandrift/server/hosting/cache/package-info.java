/**
 * Keeps track of which volumes may have acknowledged writes that aren't durable. Only for those
 * does a power cut count as a loss.
 *
 * <p>Write commands, and replicas that restart after a power cut, call it on any thread. It does no
 * I/O and has no clock of its own, so the replica simulation runs it. It depends on the package
 * {@code block}.
 *
 * <p>A volume has no cached writes if no host has used the cache of it, its parent or its clones
 * for two minutes, and none of them is being restored or copied. Unless all of them are
 * write-through, this holds only once every server is upgraded, and has had two minutes to flush
 * them while they are open. A server that stops within those two minutes counts as caching until it
 * opens the volume again.
 *
 * <p>After a loss on a volume without cached writes, a durable command whose data were written but
 * not yet synced ends with BUSY, and the host repeats it. COMPARE AND WRITE ends with ABORTED
 * COMMAND instead, since it may have taken effect. On other volumes, such a command gets the medium
 * error, which each session sees once.
 */
@NullMarked
package io.sandrift.server.hosting.cache;

import org.jspecify.annotations.NullMarked;
