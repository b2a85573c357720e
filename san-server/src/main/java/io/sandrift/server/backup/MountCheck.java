package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.TargetException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Guards requests to a directory target against an unmounted share, by checking that the repository
 * is present before and after each request. While a share is unmounted, its mount point takes
 * writes and lists nothing: a backup would lack pieces, and a collection would find every piece
 * unused. Safe for all threads.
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
