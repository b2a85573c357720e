/**
 * The control process of a node, which is a machine with several server instances. The instances
 * send it service messages, and it computes each instance's rating and the node's load.
 *
 * <p>The reporter runs in each server, on {@code node-report}; the listener and the publisher run
 * in {@code sandrift monitor}. {@link io.sandrift.load.service.NodeDirectory} tells any server
 * which servers share a node.
 */
@NullMarked
package io.sandrift.load.service;

import org.jspecify.annotations.NullMarked;
