/**
 * The gRPC layer of the CSI driver, and the types that its controller plugin and node plugin share.
 * Calls run on gRPC's threads, and may block.
 */
@NullMarked
package io.sandrift.deploy.csi.wire;

import org.jspecify.annotations.NullMarked;
