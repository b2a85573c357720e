/**
 * The store's directory and files: the lock, the superblock, free space, files with holes, and
 * whether the machine has lost power since the last run.
 *
 * <p>Called by the rest of the store and by the ledger, on any thread.
 *
 * <p>A full disk is told from a broken one by the system's English messages. So the {@code
 * sandrift} script drops the locale, for itself and the programs that it runs, and keeps only the
 * encoding of file names.
 */
@NullMarked
package io.sandrift.server.store.file;

import org.jspecify.annotations.NullMarked;
