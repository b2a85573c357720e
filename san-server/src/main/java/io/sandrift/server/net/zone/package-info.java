/**
 * Says in which zone a server or a host stands, and which zone is preferred in a split. Only zones
 * that an administrator has named count here. Opened by the node; any thread may ask.
 */
@NullMarked
package io.sandrift.server.net.zone;

import org.jspecify.annotations.NullMarked;
