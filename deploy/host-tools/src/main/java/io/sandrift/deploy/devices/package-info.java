/**
 * Turns this machine's block devices into mounted disks, with the system's own tools.
 *
 * <p>{@code DeviceScan} and {@code DiskLook} look, {@code DevicePlan} decides, and only {@code
 * DeviceFormatter} erases. Root's commands call them, on one thread. They know nothing of the
 * cluster.
 */
@NullMarked
package io.sandrift.deploy.devices;

import org.jspecify.annotations.NullMarked;
