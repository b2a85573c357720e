/**
 * Keeps track of which volumes may have acknowledged writes that aren't durable. Only for those
 * does a power cut count as a loss.
 *
 * <p>Write commands, and replicas that restart after a power cut, call it on any thread. It does no
 * I/O and has no clock of its own, so the replica simulation runs it. It depends on the package
 * {@code block}.
 */
@NullMarked
package io.sandrift.server.hosting.cache;

import org.jspecify.annotations.NullMarked;
