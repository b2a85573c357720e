package io.sandrift.server.store;

/** Where the requests of one disk are counted, timed and watched for failures. */
record DiskGauges(
    DiskMeter meter, DiskWaits waits, RequestLatencies times, DiskFailureDetector failures) {}
