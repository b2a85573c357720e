/**
 * The format of backups at a target, as docs/reference/backup-format.md describes it: objects, the
 * tree of index pages, and roots.
 *
 * <p>Called by transfers and collection, on any thread. It reaches a target only through {@link
 * io.sandrift.volume.backup.target.ObjectStore}, and keeps no state in the cluster.
 */
@NullMarked
package io.sandrift.volume.backup.format;

import org.jspecify.annotations.NullMarked;
