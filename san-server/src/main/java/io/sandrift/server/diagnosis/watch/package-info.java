/**
 * Watches this server for a few seconds on behalf of a diagnosis: reads counters before and after,
 * times the store's requests, and pings the servers that the volume needs. Costs nothing between
 * diagnoses.
 *
 * <p>Called by other servers' admin APIs, and runs on the thread {@code diagnosis}. Imports
 * diagnosis, qos, session, store, block and peer.
 */
@NullMarked
package io.sandrift.server.diagnosis.watch;

import org.jspecify.annotations.NullMarked;
