/**
 * Records each server's peer protocol versions in ZooKeeper, and checks at a start that no running
 * server is too old to work with this one. It uses {@code net.peer}, membership and ZooKeeper.
 */
@NullMarked
package io.sandrift.server.net.versions;

import org.jspecify.annotations.NullMarked;
