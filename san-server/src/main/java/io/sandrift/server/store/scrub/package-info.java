/**
 * The scrub: reads all extent files at a steady pace, to find damage before a host does.
 *
 * <p>Started by the store, and runs on a thread of its own.
 */
@NullMarked
package io.sandrift.server.store.scrub;

import org.jspecify.annotations.NullMarked;
