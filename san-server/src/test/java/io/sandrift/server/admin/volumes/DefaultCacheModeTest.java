package io.sandrift.server.admin.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S11")
class DefaultCacheModeTest {

  @ParameterizedTest
  @CsvSource({
    // setting, the source's mode; then of a clone, a restore
    "WRITE_THROUGH, AUTO, WRITE_THROUGH, WRITE_THROUGH",
    "WRITE_THROUGH, WRITE_BACK, WRITE_THROUGH, WRITE_BACK",
    "WRITE_BACK, AUTO, AUTO, AUTO",
    "WRITE_BACK, WRITE_THROUGH, WRITE_THROUGH, WRITE_THROUGH"
  })
  void noNewVolumeIsLessSafeThanItsSource(
      CacheMode setting, CacheMode source, CacheMode clone, CacheMode restore) {
    DefaultCacheMode modes = new DefaultCacheMode(setting);
    VolumeSpec saved =
        VolumeProperties.change(
            VolumeSpec.of(new VolumeName("db"), 1 << 20),
            JsonNodeFactory.instance.objectNode().put(CacheMode.FIELD, source.word()));

    assertThat(modes.ofClone(source)).isEqualTo(clone);
    assertThat(CacheMode.of(modes.restored(saved).live())).isEqualTo(restore);
  }
}
