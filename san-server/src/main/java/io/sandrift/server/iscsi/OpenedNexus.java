package io.sandrift.server.iscsi;

import io.sandrift.server.scsi.task.DeviceServer;

/**
 * A nexus that may start: its earlier logins are fenced on all servers.
 *
 * @param device the device that the session attaches to
 * @param release must be run if no session is created; otherwise the session releases the nexus
 *     when it ends
 */
public record OpenedNexus(DeviceServer device, Runnable release) {}
