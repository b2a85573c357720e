/**
 * Queries that several resources share: the state of this server, space and redundancy gathered
 * from all servers, and their JSON views.
 *
 * <p>Runs on the admin API's threads, and waits a bounded time for other servers.
 */
@NullMarked
package io.sandrift.server.admin.query;

import org.jspecify.annotations.NullMarked;
