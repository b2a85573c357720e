/**
 * Sockets for iSCSI and for other servers: how they listen, their event loops, the memory budget
 * for their data in flight, and the trace ids that tie log lines of several servers together.
 *
 * <p>Used on event loops. Imports only Netty and {@code block}.
 */
@NullMarked
package io.sandrift.server.net;

import org.jspecify.annotations.NullMarked;
