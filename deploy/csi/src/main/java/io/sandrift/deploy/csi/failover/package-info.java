/**
 * Moves pods that have opted in off a lost node, after fencing their volumes. One thread.
 *
 * <ol>
 *   <li>The controller waits until the node's lease is 20 s old, and Sandrift has heard nothing
 *       from the node for 15 s. If only kubelet is silent, it waits for NotReady.
 *   <li>It gives the node the taint {@code csi.sandrift.io/fenced}, notes the pod in the annotation
 *       {@code csi.sandrift.io/moving}, and fences the pod's volumes.
 *   <li>It removes them from the node's {@code volumesInUse}, and deletes the pod.
 *   <li>It removes the taint once the node has listed no fenced volume twice, 20 s apart.
 * </ol>
 *
 * <p>A move that was begun is finished even if the node returns meanwhile.
 */
@NullMarked
package io.sandrift.deploy.csi.failover;

import org.jspecify.annotations.NullMarked;
