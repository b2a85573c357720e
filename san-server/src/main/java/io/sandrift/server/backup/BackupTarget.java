package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.ImmutableStore;
import io.sandrift.volume.backup.target.TargetLocation;
import org.jspecify.annotations.Nullable;

/**
 * The ZooKeeper record of a backup target: the S3 bucket or directory that holds backups, with its
 * encrypted credentials.
 *
 * @param repository the id in the target's marker
 * @param sealed the credentials and the key, encrypted with the cluster's secret
 * @param collectionFailure why the last collection failed; empty if it didn't
 * @param locks null unless the target has immutable backups, or once had
 */
public record BackupTarget(
    String name,
    TargetLocation location,
    String repository,
    boolean encrypted,
    boolean writable,
    String sealed,
    String collectionFailure,
    ImmutableStore.@Nullable Terms locks) {

  BackupTarget collected(String failure) {
    return new BackupTarget(
        name, location, repository, encrypted, writable, sealed, failure, locks);
  }
}
