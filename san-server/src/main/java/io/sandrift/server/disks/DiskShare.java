package io.sandrift.server.disks;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a lineage (a volume with its snapshots and clones) that is stored on one disk: which
 * partitions, and how much space they take.
 *
 * @param diskClass null if it isn't known
 * @param partitions those whose copy at this server is on the disk
 */
public record DiskShare(
    String disk, @Nullable String diskClass, long usedBytes, List<Integer> partitions) {}
