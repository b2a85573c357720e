/**
 * Each server's in-memory cache of all volumes, partition maps and lineages. It is loaded in bulk,
 * is kept up to date by three ZooKeeper watches, and takes about a kilobyte per volume.
 *
 * <p>Called on any thread by code that needs many volumes at once. Reads ZooKeeper on its own
 * thread, {@code catalog}, and never writes.
 *
 * <p>A listing costs one {@code QuorumSync}, which is as expensive as a small write to ZooKeeper.
 * In return, the listing includes every earlier change.
 */
@NullMarked
package io.sandrift.volume.cache;

import org.jspecify.annotations.NullMarked;
