/**
 * Reads and writes the file format of {@code volume export --snapshot}.
 *
 * <p>Called by export and import, on their main thread. Knows streams, and neither files nor
 * servers. Imports copy, and volume-manager's names.
 */
@NullMarked
package io.sandrift.deploy.images.export;

import org.jspecify.annotations.NullMarked;
