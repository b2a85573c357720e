package io.sandrift.server.scsi.unit;

import io.sandrift.server.scsi.task.NexusId;

/**
 * A non-persistent reservation of the whole logical unit, made with the RESERVE command (SPC-2). It
 * ends with its nexus, so it records where that nexus is.
 *
 * @param server the server that the nexus is logged in at
 * @param process distinguishes this run of the server from its earlier runs
 */
public record SimpleReservation(NexusId nexus, String server, long process) {}
