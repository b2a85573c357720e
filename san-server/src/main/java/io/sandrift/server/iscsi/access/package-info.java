/**
 * Controls which initiators may log in to each volume, by initiator name, network and CHAP user.
 * The access lists are stored in ZooKeeper and cached by every server. Their secrets are encrypted
 * with a key derived from the cluster's secret.
 *
 * <p>The node starts and stops the lists. The target reads them at each login, on its event loop.
 * The admin API changes them on threads that may block.
 */
@NullMarked
package io.sandrift.server.iscsi.access;

import org.jspecify.annotations.NullMarked;
