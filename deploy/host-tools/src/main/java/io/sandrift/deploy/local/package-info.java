/**
 * Gives the setup commands access to this machine's settings, its keys, and its ZooKeeper and
 * server processes.
 *
 * <p>{@code machine} and {@code disks} call it, on the command's thread. Uses the server's {@code
 * node.setup} and {@code node.member}, and no other package under {@code io.sandrift.deploy}.
 */
@NullMarked
package io.sandrift.deploy.local;

import org.jspecify.annotations.NullMarked;
