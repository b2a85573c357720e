/**
 * Extent files with a checksum for each 4 KiB block, and the marks that record where a power cut
 * may leave checksums stale. This package knows neither slots nor volumes.
 *
 * <p>After a power cut, the start rewrites the checksums of the marked regions, which are 2 MiB for
 * each GiB of data. An unverified block of an older snapshot counts as damaged, unless its volume
 * was resynced, moved or merged just before the cut.
 */
@NullMarked
package io.sandrift.server.store.checksum;

import org.jspecify.annotations.NullMarked;
