/**
 * Drives a Linux machine through its own programs and files: iSCSI sessions, multipath maps, file
 * systems and mounts.
 *
 * <p>The CSI driver, {@code sandrift host} and the commands for disks call it, on their own
 * threads. It knows nothing of Kubernetes or the cluster.
 */
@NullMarked
package io.sandrift.deploy.linux;

import org.jspecify.annotations.NullMarked;
