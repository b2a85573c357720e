/**
 * The CSI node plugin. It answers kubelet's calls by using the package {@code linux}, and reads its
 * state from the kernel.
 */
@NullMarked
package io.sandrift.deploy.csi.node;

import org.jspecify.annotations.NullMarked;
