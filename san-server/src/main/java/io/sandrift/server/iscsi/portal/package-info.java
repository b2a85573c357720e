/**
 * A server's portals as they are advertised to initiators and other servers, and the network of
 * each. Used by the target and by client distribution, on any thread. Pure.
 */
@NullMarked
package io.sandrift.server.iscsi.portal;

import org.jspecify.annotations.NullMarked;
