/**
 * Each server's one copy of all volumes, partition maps and lineages: loaded in bulk, kept up to
 * date by three watches, about a kilobyte a volume.
 *
 * <p>Asked on any thread by whoever needs many volumes at once. Reads ZooKeeper on its own thread,
 * {@code catalog}, and never writes. Imports the catalog, partition maps and lineages.
 */
@NullMarked
package io.sandrift.volume.mirror;

import org.jspecify.annotations.NullMarked;
