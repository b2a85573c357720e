/**
 * The places that hold backups: a bucket of an S3 store, or a directory. Both are an {@link
 * io.sandrift.volume.backup.target.ObjectStore}.
 *
 * <p>Called by the backup format, on any thread; all calls block. Knows nothing of the format, of
 * volumes or of ZooKeeper.
 */
@NullMarked
package io.sandrift.volume.backup.target;

import org.jspecify.annotations.NullMarked;
