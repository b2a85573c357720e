/**
 * Moves pieces between a volume and a repository: backup, restore and verification. A backup or a
 * restore can resume from a saved position. Memory use doesn't depend on the volume's size.
 *
 * <p>Called by a server's backup jobs. One thread drives a transfer, and hands the work on pieces
 * to an executor. Volumes are reached through interfaces, so this package knows no server.
 */
@NullMarked
package io.sandrift.volume.backup.transfer;

import org.jspecify.annotations.NullMarked;
