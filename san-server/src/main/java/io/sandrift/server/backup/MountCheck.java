package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.TargetException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Detects that the network share which holds a backup directory is not mounted, by checking before
 * and after each request that the backup repository is present. The bare mount point of an
 * unmounted share accepts writes and lists nothing. Without this check, a backup would lack some of
 * its data, and garbage collection would conclude that all stored data are unused. Safe for all
 * threads.
 *
 * @param isPresent asks the directory, once
 */
record MountCheck(Repository.Retry retry, BooleanSupplier isPresent, String url)
    implements Repository.Retry {

  @Override
  public <T> T call(Supplier<T> request) {
    return retry.call(
        () -> {
          require();
          try {
            T answer = request.get();
            require();
            return answer;
          } catch (TargetException e) {
            require();
            throw e;
          }
        });
  }

  private void require() {
    if (!isPresent.getAsBoolean()) {
      throw TargetException.transientFailure(
          "the backups at " + url + " are gone; is it still mounted?");
    }
  }
}
