/**
 * Makes data, checksums and the index durable, in the right order, and remembers when a sync has
 * failed.
 *
 * <p>Writers note what they have changed, and flushes wait for the {@code Syncer}. That has a
 * thread, as do the syncing of checksums and the clearing of their marks. It imports {@code
 * dispatch}, {@code health}, and the packages of the files and the index.
 */
@NullMarked
package io.sandrift.server.store.sync;

import org.jspecify.annotations.NullMarked;
