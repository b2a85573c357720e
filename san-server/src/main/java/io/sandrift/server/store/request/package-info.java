/**
 * Carries out the hosts' reads and changes of one lineage: it chooses the thread, counts the wait,
 * and ends the request.
 *
 * <p>Called by {@code LineageStore} on event loops; what must wait continues on the store's
 * threads. It imports {@code rewrite} and what that may import.
 */
@NullMarked
package io.sandrift.server.store.request;

import org.jspecify.annotations.NullMarked;
