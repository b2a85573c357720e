/**
 * {@code sandrift backup}: targets, schedules, backups, restores and standby volumes.
 *
 * <p>Commands run on the main thread, and use only the admin API; the servers do the work.
 */
@NullMarked
package io.sandrift.volume.cli.backup;

import org.jspecify.annotations.NullMarked;
