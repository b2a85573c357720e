/**
 * Logs a Kubernetes node in to volumes, and formats and mounts them. Reads its state from the
 * kernel.
 */
@NullMarked
package io.sandrift.deploy.csi.node;

import org.jspecify.annotations.NullMarked;
