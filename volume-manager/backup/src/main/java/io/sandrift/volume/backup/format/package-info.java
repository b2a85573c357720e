/**
 * The format of backups at a target, as docs/reference/backup-format.md describes it. A volume is
 * cut into <em>pieces</em> of 1 MiB, which are stored as objects named by their hashes. A tree of
 * <em>index pages</em> lists a backup's pieces. The <em>root</em> is the backup's manifest, and
 * names the top of that tree.
 *
 * <p>Called by transfers and garbage collection, on any thread. It reaches a target only through
 * {@link io.sandrift.volume.backup.target.ObjectStore}, and keeps no state in the cluster.
 */
@NullMarked
package io.sandrift.volume.backup.format;

import org.jspecify.annotations.NullMarked;
