/**
 * The Container Storage Interface over gRPC, and what the controller and the nodes agree on. Calls
 * run on gRPC's threads, and may block.
 */
@NullMarked
package io.sandrift.deploy.csi.wire;

import org.jspecify.annotations.NullMarked;
