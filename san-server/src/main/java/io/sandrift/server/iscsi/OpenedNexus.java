package io.sandrift.server.iscsi;

import io.sandrift.server.scsi.task.DeviceServer;

/**
 * The result of opening an I_T nexus: the SCSI device for the new session. The nexus's earlier
 * logins have been fenced.
 *
 * @param device the device that the session attaches to
 * @param release must be run if no session is created; otherwise the session releases the nexus
 *     when it ends
 */
public record OpenedNexus(DeviceServer device, Runnable release) {}
