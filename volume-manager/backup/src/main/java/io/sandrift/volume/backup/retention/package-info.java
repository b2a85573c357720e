/**
 * Retention and garbage collection of backups: decides which backups have expired and which objects
 * are unused, and deletes them. {@link io.sandrift.volume.backup.retention.TargetLedger} explains
 * why that is safe beside running backups.
 *
 * <p>Called by a server's backup jobs, which store the ledger. The rules are pure; {@link
 * io.sandrift.volume.backup.retention.GarbageCollection} blocks on the target.
 */
@NullMarked
package io.sandrift.volume.backup.retention;

import org.jspecify.annotations.NullMarked;
