/**
 * Manages the lifecycle of volumes at this server: it follows the catalog, and opens, grows,
 * presents to initiators and closes each volume.
 *
 * <pre>
 *  catalog, lineages ──▶ CatalogFollower ──▶ LineageLifecycle ──▶ OpenLineage: store, map, replicas
 *                        (thread "volumes")                     ▲ one for many
 *                              └──────────▶ VolumeLifecycle ───▶ OpenLun ──▶ VolumeTargets
 *
 *  OnlineVolumes has both, for other code to query
 * </pre>
 *
 * <p>Every volume is online: it has a target, and a {@code PublishedLun} of a few hundred bytes. In
 * a large catalog, its lineage and its disk are open only while they are needed. Logins and other
 * servers' requests open them; the package {@code idle} opens them for background work, and closes
 * them. See docs/decisions/0014-unused-volumes-are-closed.md.
 *
 * <p>The node wires this package. The admin API, repartitioning and client distribution query it on
 * any thread, and see a lineage at this server as a {@link io.sandrift.server.block.HostedLineage}.
 */
@NullMarked
package io.sandrift.server.hosting;

import org.jspecify.annotations.NullMarked;
