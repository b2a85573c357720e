/**
 * Tells people of alerts: connects the {@code policy} to ZooKeeper, to the other servers and to the
 * {@code transport}. Channels and silences are part of the catalog.
 *
 * <p>Rounds run on {@code notify}, deliveries on {@code notify-send-*}, and writes to ZooKeeper on
 * {@code notify-store}. The admin API calls from any thread.
 */
@NullMarked
package io.sandrift.server.monitoring.notify;

import org.jspecify.annotations.NullMarked;
