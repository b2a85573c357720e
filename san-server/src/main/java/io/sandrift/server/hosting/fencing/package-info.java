/**
 * Fences old and revoked logins by means of login epochs in ZooKeeper. Each login takes a higher
 * epoch, so that primaries can reject the writes of earlier logins. This package also revokes the
 * logins of lost servers.
 *
 * <p>{@code hosting} calls it at each login and logout. It depends on {@code block}, peer calls and
 * Curator.
 *
 * <p>See docs/decisions/0006-nexus-epochs-and-gates.md.
 */
@NullMarked
package io.sandrift.server.hosting.fencing;

import org.jspecify.annotations.NullMarked;
