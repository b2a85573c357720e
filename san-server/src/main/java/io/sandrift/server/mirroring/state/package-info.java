/**
 * What a site stores about a mirror, and the rules by which that changes: roles, recovery points
 * and health. All of it is immutable, and does no I/O, so that tests can search all orders of
 * events.
 *
 * <p>The records are stored in ZooKeeper or sent to the other site, so their components must never
 * be renamed. See docs/decisions/0024-mirrors.md.
 */
@NullMarked
package io.sandrift.server.mirroring.state;

import org.jspecify.annotations.NullMarked;
