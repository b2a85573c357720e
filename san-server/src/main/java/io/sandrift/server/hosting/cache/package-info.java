/**
 * Keeps track of which volumes may have acknowledged writes that aren't durable. Only for those
 * does a power cut count as a loss.
 *
 * <p>Asked by commands that write, and by copies that return from a power cut, on any thread. It
 * does no I/O and has no clock of its own, so the replica simulation runs it. Imports block.
 */
@NullMarked
package io.sandrift.server.hosting.cache;

import org.jspecify.annotations.NullMarked;
