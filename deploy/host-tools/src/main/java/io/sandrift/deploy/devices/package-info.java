/**
 * Turns this machine's block devices into mounted disks, with the system's own tools.
 *
 * <p>{@code DeviceScan} and {@code DiskLabelReader} inspect devices, {@code DevicePlan} decides
 * which to format, and only {@code DeviceFormatter} erases anything. Commands that run as root call
 * them, on one thread. They know nothing of the cluster.
 */
@NullMarked
package io.sandrift.deploy.devices;

import org.jspecify.annotations.NullMarked;
