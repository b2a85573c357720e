/**
 * The admin API's answers about pairs of clusters, and about the mirrors that keep volumes up to
 * date at the second cluster. The work itself is in {@code io.sandrift.server.mirroring}.
 */
@NullMarked
package io.sandrift.volume.api.mirrors;

import org.jspecify.annotations.NullMarked;
