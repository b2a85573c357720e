package io.sandrift.server.disks;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of a lineage that are stored on one disk, and the space that they take.
 *
 * @param diskClass null if it isn't known
 * @param partitions those whose copy at this server is on the disk
 */
public record DiskShare(
    String disk, @Nullable String diskClass, long usedBytes, List<Integer> partitions) {}
