/** The answers of {@code /v1/disks}. They may import {@code catalog} and {@code space}. */
@NullMarked
package io.sandrift.volume.api.disks;

import org.jspecify.annotations.NullMarked;
