package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;

/**
 * A repartition plan's expected effect on one server's partitions, used space and load.
 *
 * @param partitionsBefore of all volumes
 * @param usedBytesBefore in extents of its partitions
 * @param capacityBytes its store's total capacity; 0 when unknown
 * @param pressureBefore 1.0 is saturated
 * @param pressureAfter as expected, if the load on each partition stays
 */
public record ServerEffect(
    ServerId server,
    int partitionsBefore,
    int partitionsAfter,
    long usedBytesBefore,
    long usedBytesAfter,
    long capacityBytes,
    double pressureBefore,
    double pressureAfter) {}
