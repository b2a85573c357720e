/**
 * Answers kubelet's calls on a Kubernetes node, by the steps of {@code linux}. Reads its state from
 * the kernel.
 */
@NullMarked
package io.sandrift.deploy.csi.node;

import org.jspecify.annotations.NullMarked;
