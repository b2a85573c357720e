/**
 * Reads the files that users supply: text as editors and other systems save it, and secrets. Also
 * words the errors for files that can't be used.
 *
 * <p>Called by commands and by starting servers, on the thread that reads.
 */
@NullMarked
package io.sandrift.volume.files;

import org.jspecify.annotations.NullMarked;
