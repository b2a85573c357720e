/**
 * An iSCSI initiator as a library: a {@link io.sandrift.client.BlockDevice} on a session that
 * follows redirections and reconnects by itself.
 *
 * <p>Programs open devices with {@link io.sandrift.client.Initiator}. A session is confined to one
 * Netty event loop; devices may be used by any thread. Decisions that need no I/O, such as the
 * login's steps and the order of portals, are in classes without sockets. Imports the iSCSI
 * packages and Netty.
 */
@NullMarked
package io.sandrift.client;

import org.jspecify.annotations.NullMarked;
