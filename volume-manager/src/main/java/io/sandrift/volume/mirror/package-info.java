/**
 * Each server's one copy of all volumes, partition maps and lineages: loaded in bulk, kept up to
 * date by three watches, about a kilobyte a volume.
 *
 * <p>Called on any thread by code that needs many volumes at once. Reads ZooKeeper on its own
 * thread, {@code catalog}, and never writes.
 */
@NullMarked
package io.sandrift.volume.mirror;

import org.jspecify.annotations.NullMarked;
