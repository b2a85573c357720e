package io.sandrift.load.gossip;

/**
 * Counters of the ZooKeeper traffic that the exchange of load samples causes.
 *
 * @param writes samples written
 * @param bytesWritten the size of the written samples
 * @param readRequests requests to ZooKeeper that read or list other servers' samples
 * @param samplesRead samples that those requests returned
 * @param bytesRead the size of the samples read
 * @param notifications change notifications from ZooKeeper
 * @param failures writes and reads that failed
 */
public record GossipTraffic(
    long writes,
    long bytesWritten,
    long readRequests,
    long samplesRead,
    long bytesRead,
    long notifications,
    long failures) {}
