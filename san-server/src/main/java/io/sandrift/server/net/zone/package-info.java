/**
 * Maps servers and hosts to their zones (failure domains), and says which zone keeps serving in a
 * network split. Only zones that an administrator has named count here. The node opens it; any
 * thread may call it.
 */
@NullMarked
package io.sandrift.server.net.zone;

import org.jspecify.annotations.NullMarked;
