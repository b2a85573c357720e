package io.sandrift.server.mirroring.transfer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.mirroring.link.Offer;
import io.sandrift.server.mirroring.link.Pairs;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.site.StandbyNames;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.SourceTraits;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeProperty;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeTransitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.curator.framework.api.transaction.CuratorOp;

/** Gives the standby a volume for each one that is offered, and keeps their properties in step. */
final class StandbyProvisioner {

  private final Site site;
  private final MirrorRecords records;
  private final Pairs pairs;
  private final StandbyNames names;

  StandbyProvisioner(Site site, MirrorRecords records, Pairs pairs) {
    this.site = site;
    this.records = records;
    this.pairs = pairs;
    this.names = new StandbyNames(site, records);
  }

  /** Creates and grows volumes so that the point fits, and returns the new record. */
  Mirror provide(Mirror mirror, Offer offer) {
    offer.parts().forEach(part -> requireUsable(mirror, part));
    requireQuota(mirror, offer);
    for (Offer.Part part : offer.parts()) {
      Optional<Volume> volume = own(mirror, part);
      if (volume.isEmpty()) {
        create(mirror, part);
      } else if (volume.get().sizeBytes() < part.sizeBytes()) {
        site.transitions()
            .onlyIf(records.whileTrue(mirror, any -> true))
            .setOwnProperties(
                volume.get(), Json.MAPPER.createObjectNode().put("sizeBytes", part.sizeBytes()));
      }
    }
    Mirror provided = records.current(mirror).requireGenerationOf(mirror);
    applyTraits(provided, offer);
    return provided;
  }

  private Optional<Volume> own(Mirror mirror, Offer.Part part) {
    return mirror.volume(part.key()).flatMap(member -> site.find(member.id()));
  }

  private void requireUsable(Mirror mirror, Offer.Part part) {
    Optional<Volume> volume = own(mirror, part);
    if (volume.isEmpty()
        && site.cache()
            .volume(part.name())
            .filter(holder -> records.closing(holder).isEmpty())
            .isPresent()) {
      throw nameTaken(mirror, part);
    }
    if (volume
        .filter(its -> its.fixed().blockBytes() != part.spec().fixed().blockBytes())
        .isPresent()) {
      throw pairs.link(mirror.pair()).malformed("a volume's block size has changed");
    }
  }

  private MirrorException nameTaken(Mirror mirror, Offer.Part part) {
    String remedy =
        "at the standby, run 'sandrift volume rename %s NAME', or let the mirror overwrite it with 'sandrift mirror adopt %s'"
            .formatted(part.name(), mirror.name());
    return MirrorException.refused(
        "the standby has another volume named '%s'; %s",
        part.name(),
        site.cache()
            .volume(part.name())
            .flatMap(holder -> site.hosts().detachAdvice(holder, "the standby"))
            .orElse(remedy));
  }

  private void requireQuota(Mirror mirror, Offer offer) {
    long quota = pairs.named(mirror.pair()).limits().quotaBytes();
    long more =
        offer.parts().stream()
            .mapToLong(
                part ->
                    Math.max(
                        0, part.sizeBytes() - own(mirror, part).map(Volume::sizeBytes).orElse(0L)))
            .sum();
    if (quota > 0 && more > 0) {
      long needed = records.standbyBytes(mirror.pair()) + more;
      if (needed > quota) {
        throw MirrorException.refused(
            "the standby volumes need %s, and their quota is %s; raise it at the standby with 'sandrift mirror limit %s --quota SIZE'",
            new ByteSize(needed), new ByteSize(quota), mirror.pair());
      }
    }
  }

  /** The volume, its mark and its place in the record come in one transaction. */
  private void create(Mirror mirror, Offer.Part part) {
    VolumeId id = VolumeId.randomOfSecondKind();
    // A volume that is leaving a mirror keeps its name until the point without it is complete.
    VolumeName name =
        site.cache().volume(part.name()).isPresent() ? part.name().substituteFor(id) : part.name();
    VolumeSpec spec = site.admission().apply(VolumeProperties.read(name, part.properties()));
    MirroredVolume member = MirroredVolume.of(part.key(), id);
    Function<CompanionZnodes, VolumeCatalog.Creation> creation =
        list ->
            site.standbys()
                .create(
                    id,
                    spec,
                    same -> {
                      List<CuratorOp> operations = new ArrayList<>(list.creating(id));
                      operations.addAll(
                          records.editing(mirror, draft -> draft.addInactive(member, mirror)));
                      return operations;
                    });
    VolumeCatalog.Creation result = site.access().createInheriting(!part.isGuarded(), creation);
    if (!result.created()) {
      throw nameTaken(mirror, part);
    }
  }

  /**
   * Gives the existing volumes their source's openness, multipath and protection. These don't wait
   * for the point's data, which may take long.
   */
  void applyTraits(Mirror mirror, Offer offer) {
    Precondition isStandby = records.whileTrue(mirror, any -> true);
    VolumeTransitions transitions = site.transitions().onlyIf(isStandby);
    for (Offer.Part part : offer.parts()) {
      Volume volume = own(mirror, part).orElse(null);
      if (volume == null) {
        continue;
      }
      site.access().inherit(volume.id(), !part.isGuarded(), isStandby);
      if (volume.live().multipath() != part.isMultipath()) {
        transitions.setOwnProperties(
            volume, Json.MAPPER.createObjectNode().put("multipath", part.isMultipath()));
      }
      // What the standby's administrator has protected stays so, until the source lifts its own.
      boolean wasProtected =
          mirror
              .volume(part.key())
              .map(MirroredVolume::source)
              .filter(SourceTraits::isProtected)
              .isPresent();
      if (volume.status().isProtected() != part.isProtected()
          && (part.isProtected() || wasProtected)) {
        transitions.protect(volume, part.isProtected());
      }
    }
  }

  /** Gives the volumes their source's names, labels and limits. A name that is taken waits. */
  void applyProperties(Mirror mirror, Offer offer) {
    Precondition isNewest = records.whileTrue(mirror, now -> now.points().equals(mirror.points()));
    for (Offer.Part part : offer.parts()) {
      Volume volume = site.require(mirror, part.key());
      ObjectNode changes = VolumeProperties.write(part.spec());
      changes.retain(VolumeProperties.LIMITS.stream().map(VolumeProperty::field).toList());
      changes.setAll(StandbyNames.relabelling(volume, part.spec().labels().values()));
      if (!volume.changed(changes).equals(volume)) {
        site.transitions().onlyIf(isNewest).setOwnProperties(volume, changes);
      }
      names.rename(mirror, isNewest, volume, part.name());
    }
  }
}
