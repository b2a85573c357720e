/**
 * Reads and writes the file format of {@code volume export --snapshot}.
 *
 * <p>Called by export and import, on their main thread. Knows streams, and neither files nor
 * servers. Imports {@code images}, volume-manager's names, and volume-cli's description of a
 * snapshot.
 */
@NullMarked
package io.sandrift.deploy.images.export;

import org.jspecify.annotations.NullMarked;
