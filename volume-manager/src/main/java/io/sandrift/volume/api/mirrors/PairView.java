package io.sandrift.volume.api.mirrors;

import java.util.List;

/**
 * Another cluster with which this one is paired.
 *
 * @param name the other site's name
 * @param localName what the other site calls this one
 * @param addresses the URLs of the other site's admin API
 * @param quotaBytes the limit for the total size of its standby volumes here; 0 for none
 * @param standbyBytes their total size
 * @param bytesPerSecond the limit for what this site fetches from it; 0 for none
 * @param problem why the link doesn't work; empty if it does
 */
public record PairView(
    String name,
    String localName,
    List<String> addresses,
    long quotaBytes,
    long standbyBytes,
    long bytesPerSecond,
    String problem) {}
