/**
 * The admin API's answers about backups, their targets, schedules and jobs, and standby volumes.
 * They never contain a secret.
 */
@NullMarked
package io.sandrift.volume.api.backups;

import org.jspecify.annotations.NullMarked;
