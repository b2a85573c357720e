/**
 * Fences old and revoked logins by means of login epochs in ZooKeeper. Each login takes a higher
 * epoch, so that primaries can reject the writes of earlier logins. This package also revokes the
 * logins of lost servers.
 *
 * <p>{@code hosting} calls it at each login and logout. It depends on {@code block}, peer calls and
 * Curator.
 *
 * <p>A write that a host abandons without logging in again expires within 12 s, and 1.5 s later no
 * read can overtake it. This holds even if a hypervisor hides a pause from a server's clock, as
 * long as one other server kept running, because servers compare their clocks' progress.
 *
 * <p>See docs/decisions/0006-nexus-epochs-and-gates.md.
 */
@NullMarked
package io.sandrift.server.hosting.fencing;

import org.jspecify.annotations.NullMarked;
