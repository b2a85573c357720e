/**
 * Ranges of IP addresses, as access rules, settings and NO_PROXY name them. Called on any thread;
 * does no I/O, and imports only {@code text}.
 */
@NullMarked
package io.sandrift.volume.network;

import org.jspecify.annotations.NullMarked;
