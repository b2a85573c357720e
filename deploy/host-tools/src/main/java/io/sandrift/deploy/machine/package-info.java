/**
 * The commands that make this machine part of a cluster: {@code cluster init}, {@code token},
 * {@code join}, {@code rotate-keys}, {@code recover --new-ensemble}, {@code zookeeper}, and {@code
 * server restart}.
 *
 * <p>They run on the command's thread, write {@code cluster.dir}, and start the machine's two
 * processes. Each can be killed at any point, and then repeated. Uses {@code local}, {@code disks},
 * and the server's {@code node.setup} and {@code node.member}.
 */
@NullMarked
package io.sandrift.deploy.machine;

import org.jspecify.annotations.NullMarked;
