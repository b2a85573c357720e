/**
 * The notes of their versions that servers leave in ZooKeeper, and the check that no running server
 * is too old for one that starts. Uses {@code net.peer}, membership and ZooKeeper.
 */
@NullMarked
package io.sandrift.server.net.versions;

import org.jspecify.annotations.NullMarked;
