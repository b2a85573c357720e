/**
 * Moves pieces between a volume and a repository: backup, restore and verification. Each can be
 * told to go on from a position, and needs the same memory for any size of volume.
 *
 * <p>Called by a server's backup jobs. One thread drives a transfer, and lends work on pieces to an
 * executor. Volumes are reached through interfaces, so this package knows no server.
 */
@NullMarked
package io.sandrift.volume.backup.transfer;

import org.jspecify.annotations.NullMarked;
