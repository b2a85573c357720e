package io.sandrift.server.admin.volumes;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.text.SpellingSuggestion;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Warns when a volume names an unknown service class (a group of volumes that share a policy and
 * rate limits). Any name creates a new class, so a typo would otherwise go unnoticed.
 */
public final class ServiceClassTypoCheck {

  private final Supplier<List<Volume>> volumes;
  private final List<Supplier<Collection<String>>> configured;

  /**
   * @param configured the classes that have a policy, limits or servers of their own
   */
  public ServiceClassTypoCheck(
      Supplier<List<Volume>> volumes, List<Supplier<Collection<String>>> configured) {
    this.volumes = volumes;
    this.configured = configured;
  }

  /** Returns a warning if no other volume and no configuration uses this volume's class. */
  Optional<String> warningFor(Volume volume) {
    String name = volume.fixed().serviceClass();
    if (name.equals(VolumeProperties.DEFAULTS.serviceClass())) {
      return Optional.empty();
    }
    Set<String> known = new TreeSet<>(Set.of(VolumeProperties.DEFAULTS.serviceClass()));
    configured.forEach(source -> known.addAll(source.get()));
    volumes.get().stream()
        .filter(other -> !other.id().equals(volume.id()))
        .forEach(other -> known.add(other.fixed().serviceClass()));
    if (known.contains(name)) {
      return Optional.empty();
    }
    Optional<String> meant = SpellingSuggestion.to(name, known);
    return Optional.of(
        "service class '%s' is new, and has no policy or limits; %s'sandrift volume set %s --service-class %s' changes it"
            .formatted(
                name,
                meant.map(near -> "did you mean '" + near + "'? ").orElse(""),
                volume.name(),
                meant.orElse("CLASS")));
  }
}
