/**
 * Server to server: the binary protocol over which a server reaches partitions whose primary is
 * elsewhere, and the calls with which servers coordinate.
 *
 * <pre>
 *   client side                                   server side
 *   PeerPrimary, CallLinks ──▶ PeerConnection ═══▶ ServingHandler ──▶ ServedNexuses, TopicHandlers
 *                                     PeerFrame: a record for each kind
 * </pre>
 *
 * <p>The protocol is extended only by new versions: see {@link
 * io.sandrift.server.net.peer.Feature}. A new kind of frame is a record, a constant of {@code
 * FrameKind}, and a branch where it is received.
 *
 * <p>Used by the node's wiring, {@code block} (through its port {@code RemotePrimary}) and any code
 * that calls other servers. One connection per event loop and peer; a connection is confined to its
 * event loop. This package knows neither SCSI nor iSCSI.
 */
@NullMarked
package io.sandrift.server.net.peer;

import org.jspecify.annotations.NullMarked;
