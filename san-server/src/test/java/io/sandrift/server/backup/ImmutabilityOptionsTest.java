package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.target.VersionedStore;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

/** Adding a target with credentials that may not list versions. */
class ImmutabilityOptionsTest {

  private ImmutabilityOptions.Found found(boolean hasDeleteMarker) {
    VersionedStore store =
        (VersionedStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {VersionedStore.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("hasDeleteMarker")) {
                    return hasDeleteMarker;
                  }
                  throw TargetException.refused("denied");
                });
    return ImmutabilityOptions.parse("", "").found(store, null, Repository.Retry.NEVER);
  }

  @Test
  void theMissingRightIsNamed() {
    assertThat(found(false).doubt().orElseThrow()).contains("hidden", "s3:ListBucketVersions");
  }

  @Test
  void aPlaceWhoseImmutableBackupsWereDeletedIsRefused() {
    assertThatThrownBy(() -> found(true)).hasMessageContaining("s3:ListBucketVersions");
  }
}
