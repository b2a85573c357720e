/**
 * The SCSI device server behind one target, which decodes and dispatches every command that a disk
 * supports.
 *
 * <p>{@link io.sandrift.server.scsi.disk.DiskDeviceServer} holds the state that all nexuses share.
 * A {@link io.sandrift.server.scsi.disk.DiskNexus} takes one nexus's commands: it looks up the
 * command, checks unit attentions and reservations, and lets the command sets (spc, sbc,
 * reservation, copy) do the rest. Constructed by {@code hosting}; called on the sessions' event
 * loops.
 */
@NullMarked
package io.sandrift.server.scsi.disk;

import org.jspecify.annotations.NullMarked;
