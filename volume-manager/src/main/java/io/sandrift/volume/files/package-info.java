/**
 * Reads the files that users supply: text as editors and other systems save it, certificates, and
 * secrets. Also builds the error messages for files that can't be used, and replaces small files
 * durably.
 *
 * <p>Called by commands, servers and backup targets, on any thread that may block.
 */
@NullMarked
package io.sandrift.volume.files;

import org.jspecify.annotations.NullMarked;
