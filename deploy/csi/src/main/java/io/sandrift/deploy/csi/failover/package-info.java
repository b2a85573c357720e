/** Moves pods that have opted in off a lost node, after fencing their volumes. One thread. */
@NullMarked
package io.sandrift.deploy.csi.failover;

import org.jspecify.annotations.NullMarked;
