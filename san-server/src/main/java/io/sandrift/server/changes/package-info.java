/**
 * Notices that something has changed anywhere in the cluster, so that viewers need not poll. Asked
 * by the admin API's stream of events; counts on ZooKeeper's event thread. Imports Curator.
 */
@NullMarked
package io.sandrift.server.changes;

import org.jspecify.annotations.NullMarked;
