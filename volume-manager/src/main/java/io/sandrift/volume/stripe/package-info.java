/**
 * The striping arithmetic that maps a volume's byte offset to its stripe unit and partition. It has
 * no state, does no I/O, may be called on any thread, and imports nothing.
 */
@NullMarked
package io.sandrift.volume.stripe;

import org.jspecify.annotations.NullMarked;
