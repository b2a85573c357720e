/**
 * Extent files with a checksum for each 4 KiB block, and the marks that record where a power cut
 * may leave checksums stale. This package knows neither slots nor volumes.
 */
@NullMarked
package io.sandrift.server.store.checksum;

import org.jspecify.annotations.NullMarked;
