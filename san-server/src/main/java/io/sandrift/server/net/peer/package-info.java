/**
 * Server to server: the binary protocol over which a server reaches the partitions that others own,
 * and the calls with which servers agree.
 *
 * <pre>
 *   who asks                                      who answers
 *   PeerPrimary, CallLinks ──▶ PeerConnection ═══▶ ServingHandler ──▶ ServedNexuses, Topics
 *                                     PeerFrame: a record for each kind
 * </pre>
 *
 * <p>What grows, grows by versions: see {@link io.sandrift.server.net.peer.PeerVersions}. A new
 * kind of frame is a record, a constant of {@code FrameKind}, and a branch where it is received.
 *
 * <p>Used by the node's wiring, {@code block} (through its port {@code RemotePrimary}) and whoever
 * asks other servers. One connection per event loop and peer; a connection is confined to its event
 * loop. Imports block, flight, Netty and load-monitor's membership; knows neither SCSI nor iSCSI.
 */
@NullMarked
package io.sandrift.server.net.peer;

import org.jspecify.annotations.NullMarked;
