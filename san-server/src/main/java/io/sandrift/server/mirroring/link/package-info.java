/**
 * The link between two paired clusters: pairing, its secrets, its messages, and the HTTP client.
 * Each call is a POST to the other cluster's admin API, beneath {@code /v1/mirror-link}. No call
 * writes to a volume.
 *
 * <p>The other cluster isn't trusted to be well: every message checks its own sizes and ranges when
 * it is decoded. Safe for all threads; calls block.
 */
@NullMarked
package io.sandrift.server.mirroring.link;

import org.jspecify.annotations.NullMarked;
