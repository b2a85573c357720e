/**
 * Sends notifications about alerts by mail and webhook. This package connects the decisions in
 * {@code policy} to ZooKeeper, to the other servers and to {@code transport}. Channels and silences
 * are part of the catalog.
 *
 * <p>The periodic check runs on {@code notify}, deliveries on {@code notify-send-*}, and writes to
 * ZooKeeper on {@code notify-store}. The admin API calls from any thread.
 */
@NullMarked
package io.sandrift.server.monitoring.notify;

import org.jspecify.annotations.NullMarked;
