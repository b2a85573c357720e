package io.sandrift.server.mirroring.site;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.SourceTraits;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives standby volumes their sources' names. A volume that a mirror keeps closed yields a name
 * that it no longer needs, and gets a substitute. A user's volume never does.
 */
public record StandbyNames(Site site, MirrorRecords records) {

  /** The change that gives a volume these labels, and no others. */
  public static ObjectNode relabelling(Volume volume, Map<String, String> labels) {
    ObjectNode change = Json.MAPPER.createObjectNode();
    ObjectNode all = change.putObject(Labels.FIELD);
    volume.labels().values().keySet().forEach(all::putNull);
    labels.forEach(all::put);
    return change;
  }

  /** The names that the standby's volumes should have, and don't. Doesn't block. */
  public List<VolumeName> missing(Mirror mirror) {
    List<VolumeName> names = new ArrayList<>();
    for (MirroredVolume member : mirror.volumes()) {
      SourceTraits source = member.source();
      if (source != null
          && site.find(member.id()).filter(its -> !its.name().equals(source.name())).isPresent()) {
        names.add(source.name());
      }
    }
    return names;
  }

  /** The volume that has this name, and won't yield it to the mirror. Doesn't block. */
  public Optional<Volume> obstacle(Mirror mirror, VolumeName name) {
    return site.cache().volume(name).filter(holder -> yielding(mirror, holder).isEmpty());
  }

  /** Does nothing while the name has an {@linkplain #obstacle obstacle}. */
  public void rename(Mirror mirror, Precondition condition, Volume volume, VolumeName name) {
    if (volume.name().equals(name) || obstacle(mirror, name).isPresent()) {
      return;
    }
    for (Volume holder : site.cache().volume(name).stream().toList()) {
      Mirror owner =
          yielding(mirror, holder).orElseThrow(() -> MirrorException.superseded(mirror.name()));
      Precondition isYielding =
          owner.id().equals(mirror.id())
              ? condition
              : records.whileTrue(owner, now -> needsNoName(now, holder));
      site.transitions().onlyIf(isYielding).rename(holder, name.substituteFor(holder.id()));
    }
    site.transitions().onlyIf(condition).rename(volume, name);
    site.catchUp();
  }

  /** The mirror of a volume that yields its name. Within one mirror, all names change together. */
  private Optional<Mirror> yielding(Mirror asking, Volume holder) {
    return records
        .closing(holder)
        .filter(owner -> owner.id().equals(asking.id()) || needsNoName(owner, holder));
  }

  private static boolean needsNoName(Mirror mirror, Volume volume) {
    return mirror.hasDeparted(volume.id())
        || mirror.volumes().stream()
            .filter(member -> member.id().equals(volume.id()))
            .map(MirroredVolume::source)
            .anyMatch(source -> source != null && !source.name().equals(volume.name()));
  }
}
