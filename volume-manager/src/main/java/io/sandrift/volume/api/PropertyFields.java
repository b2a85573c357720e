package io.sandrift.volume.api;

import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeProperty;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;

/** Says which properties of a volume a request's {@link PropertyValues} may have. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface PropertyFields {

  Choice value();

  /** A list of {@link VolumeProperties}. */
  enum Choice {
    ALL,
    CHANGEABLE,
    LIMITS,
    SIZE;

    public List<VolumeProperty> properties() {
      return switch (this) {
        case ALL -> VolumeProperties.ALL;
        case CHANGEABLE -> VolumeProperties.CHANGEABLE;
        case LIMITS -> VolumeProperties.LIMITS;
        case SIZE -> List.of(VolumeProperties.SIZE);
      };
    }
  }
}
