package io.sandrift.server.store.health;

/** Where the requests of one disk are counted, timed and watched for failures. */
public record DiskGauges(
    DiskMeter meter, DiskWaits waits, RequestLatencies times, DiskFailureDetector failures) {}
