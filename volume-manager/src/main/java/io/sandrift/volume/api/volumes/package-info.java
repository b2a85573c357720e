/**
 * The admin API's answers about volumes: their properties, redundancy and limits, the trash, and
 * diagnoses. The routes are in {@code io.sandrift.server.admin.volumes}.
 */
@NullMarked
package io.sandrift.volume.api.volumes;

import org.jspecify.annotations.NullMarked;
