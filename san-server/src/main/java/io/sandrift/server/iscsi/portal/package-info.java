/**
 * What a server is reached at: its portals as initiators and other servers are told them, and in
 * which network each is. Asked by the target and by client distribution, on any thread. Pure.
 */
@NullMarked
package io.sandrift.server.iscsi.portal;

import org.jspecify.annotations.NullMarked;
