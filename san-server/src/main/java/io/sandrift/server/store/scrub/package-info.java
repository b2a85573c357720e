/**
 * Finds damage before a host does. The scrub reads all extent files at a steady pace, and {@code
 * StoreDamage} tells which stripe units and views the damaged blocks belong to.
 *
 * <p>The scrub is started by the store, and runs on a thread of its own. Repairs ask for the
 * damage, on any thread. It imports {@code unit}, and the packages of the files and the index.
 */
@NullMarked
package io.sandrift.server.store.scrub;

import org.jspecify.annotations.NullMarked;
