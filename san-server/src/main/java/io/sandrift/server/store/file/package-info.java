/**
 * The store's directory and files: the lock, the superblock, free space, files with holes, and
 * whether the machine has lost power since the last run.
 *
 * <p>Called by the rest of the store and by the ledger, on any thread.
 */
@NullMarked
package io.sandrift.server.store.file;

import org.jspecify.annotations.NullMarked;
