/**
 * This site's side of all mirrors: their records in ZooKeeper, and the volumes and snapshots that
 * the records name. Both the transfers and the changes of role build on it.
 *
 * <p>Safe for all threads; methods block on ZooKeeper unless they say otherwise.
 */
@NullMarked
package io.sandrift.server.mirroring.site;

import org.jspecify.annotations.NullMarked;
