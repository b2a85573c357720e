/**
 * Group portals: addresses at which some live server always answers. Elects the holder, puts the
 * address on an interface or calls the administrator's hook, and announces it.
 *
 * <p>Started and closed by the node; runs on threads of its own.
 */
@NullMarked
package io.sandrift.server.iscsi.portal.group;

import org.jspecify.annotations.NullMarked;
