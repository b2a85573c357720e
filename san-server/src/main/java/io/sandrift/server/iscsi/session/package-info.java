/**
 * The full feature phase of an iSCSI session on the target's side (RFC 7143): command window, task
 * set, data transfer, task management, logout.
 *
 * <p>A {@link io.sandrift.server.iscsi.session.Session} is created by the target when a login has
 * succeeded, and is confined to its connection's event loop. It carries out what the SCSI device
 * server decides, and knows neither volumes nor files.
 */
@NullMarked
package io.sandrift.server.iscsi.session;

import org.jspecify.annotations.NullMarked;
