package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.store.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * The server's identity and the settings that its disk management needs.
 *
 * @param catalogFile the copy of the catalog in the data directory
 * @param root absolute; disks are mounted directly below it
 * @param rebuildAfter how long a disk that doesn't work is waited for
 * @param encrypts whether the cluster has a key for disks; reads a file
 * @param beforeFirstDisk locks out the older versions that would treat the data directory as the
 *     only disk
 */
public record DiskSetup(
    UUID cluster,
    ServerId server,
    UUID dataId,
    Path dataDirectory,
    Path catalogFile,
    Path root,
    StoreOptions options,
    Duration rebuildAfter,
    BooleanSupplier encrypts,
    Runnable beforeFirstDisk) {}
