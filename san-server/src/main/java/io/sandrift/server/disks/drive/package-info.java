/**
 * The hardware beneath a disk: which drive it is, and what its SMART data say.
 *
 * <p>It reads only files that every user may read, on the caller's thread, and imports nothing of
 * the server.
 *
 * <p>The paths of a multipath map count as one drive.
 */
@NullMarked
package io.sandrift.server.disks.drive;

import org.jspecify.annotations.NullMarked;
