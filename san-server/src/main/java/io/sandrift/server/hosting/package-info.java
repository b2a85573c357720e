/**
 * The life of volumes at this server: opened, followed in the catalog, grown, presented to
 * initiators, and closed.
 *
 * <pre>
 *  catalog, lineages ──▶ CatalogFollower ──▶ LineageLifecycle ──▶ OpenLineage: store, map, replicas
 *                        (thread "volumes")                     ▲ one for many
 *                              └──────────▶ VolumeLifecycle ───▶ OpenLun ──▶ VolumeTargets
 *
 *  OnlineVolumes has both, for other code to query
 * </pre>
 *
 * <p>Every volume is online: it has a target, and a PublishedLun of a few hundred bytes. In a large
 * catalog its lineage and its disk are open only while they are needed. Logins and other servers'
 * requests open them; {@code idle} opens them for background work, and closes them.
 *
 * <p>Wired by the node, asked by admin, repartition and client distribution on any thread. To all
 * of them a lineage at this server is a {@link io.sandrift.server.block.HostedLineage}.
 */
@NullMarked
package io.sandrift.server.hosting;

import org.jspecify.annotations.NullMarked;
