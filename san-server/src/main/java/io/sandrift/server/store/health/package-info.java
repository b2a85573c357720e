/**
 * Measures a disk: how busy and how slow it is, which partitions load it, and whether it hangs or
 * has failed.
 *
 * <p>The other parts of the store and the ledger report their waits here, on any thread. Leases,
 * placement and monitoring read the results. Its one thread probes a disk during long syncs. Of the
 * store, it imports only {@code file}.
 */
@NullMarked
package io.sandrift.server.store.health;

import org.jspecify.annotations.NullMarked;
