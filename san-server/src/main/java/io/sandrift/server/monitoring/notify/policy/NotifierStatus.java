package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.server.monitoring.alert.Alert;
import java.util.List;
import java.util.Map;

/**
 * The status with which a server's notifier replies to an exchange of outboxes. The servers use it
 * to decide which of them sends.
 *
 * @param able false until its periodic runs have begun, and while they hang
 * @param connected whether it has ZooKeeper, and so knows the cluster's alerts
 * @param sending whether it is delivering messages now
 * @param own its own open alerts, which ZooKeeper may not have
 * @param outboxes by the channel's id
 */
public record NotifierStatus(
    boolean able,
    boolean connected,
    boolean sending,
    List<Alert> own,
    Map<String, Outbox> outboxes) {}
