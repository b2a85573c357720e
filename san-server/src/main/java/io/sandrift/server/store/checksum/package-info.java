/**
 * An extent file with a checksum for each 4 KiB, and the marks that say where a power cut may
 * outdate them. Knows neither slots nor volumes.
 */
@NullMarked
package io.sandrift.server.store.checksum;

import org.jspecify.annotations.NullMarked;
