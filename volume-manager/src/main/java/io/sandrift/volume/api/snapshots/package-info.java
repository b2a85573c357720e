/** The admin API's answers about snapshots, their changes and their schedules. */
@NullMarked
package io.sandrift.volume.api.snapshots;

import org.jspecify.annotations.NullMarked;
