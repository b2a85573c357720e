/** The answers of {@code /v1/scrub}. */
@NullMarked
package io.sandrift.volume.api.scrub;

import org.jspecify.annotations.NullMarked;
