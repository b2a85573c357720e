/** {@code sandrift disk}: the commands for the servers' disks. They use only the admin API. */
@NullMarked
package io.sandrift.volume.cli.disk;

import org.jspecify.annotations.NullMarked;
