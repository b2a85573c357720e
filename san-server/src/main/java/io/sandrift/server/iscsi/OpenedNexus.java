package io.sandrift.server.iscsi;

import io.sandrift.server.scsi.task.DeviceServer;

/**
 * A nexus that may start: its earlier logins are fenced on all servers.
 *
 * @param device what its session attaches to
 * @param release to be run if no session comes of it; one that does releases it when it ends
 */
public record OpenedNexus(DeviceServer device, Runnable release) {}
