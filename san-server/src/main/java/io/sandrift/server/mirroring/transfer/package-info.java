/**
 * Copies recovery points from one site to the other. The standby pulls each in one round:
 *
 * <ol>
 *   <li>It names the points that it has, and is offered the next.
 *   <li>It fetches the list of changed ranges.
 *   <li>It fetches those ranges, and writes them.
 *   <li>It asks whether the points that it has read are still intact.
 *   <li>It takes the same point of all its volumes, and records that.
 * </ol>
 *
 * <p>{@link io.sandrift.server.mirroring.transfer.Round} is the standby's side, and runs on the
 * threads {@code mirror-steps} and {@code mirror-fetch}. {@link
 * io.sandrift.server.mirroring.transfer.PointSource} is the other side, and runs on {@code
 * admin-link}. See docs/decisions/0024-mirrors.md.
 */
@NullMarked
package io.sandrift.server.mirroring.transfer;

import org.jspecify.annotations.NullMarked;
