/**
 * The path of a request from the socket to its route: how many connections one address may have,
 * how long a request may take to arrive, and on which threads it is answered. Built by the admin
 * API's server; used by Jetty's threads. Depends on Jetty, but not on the API.
 */
@NullMarked
package io.sandrift.server.admin.http.connection;

import org.jspecify.annotations.NullMarked;
