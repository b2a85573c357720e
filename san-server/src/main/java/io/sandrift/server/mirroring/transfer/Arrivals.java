package io.sandrift.server.mirroring.transfer;

import io.sandrift.server.mirroring.link.Offer;
import io.sandrift.server.mirroring.site.KeptSnapshots;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.Appearance;
import io.sandrift.server.mirroring.state.Arrival;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.RecoveryPoint;
import io.sandrift.server.mirroring.state.SourceTraits;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Gathers what an {@link Arrival} needs to know of the standby's volumes. Doesn't block. */
record Arrivals(Site site) {

  /**
   * @param mirror the record before the point becomes its newest
   */
  Arrival of(Mirror mirror, Offer offer, RecoveryPoint point) {
    Map<VolumeId, SourceTraits> sources =
        offer.parts().stream().collect(Collectors.toMap(Offer.Part::key, Offer.Part::traits));

    Set<VolumeId> protectedKeys =
        mirror
            .allVolumes()
            .filter(
                member ->
                    site.find(member.id()).filter(its -> its.status().isProtected()).isPresent())
            .map(MirroredVolume::key)
            .collect(Collectors.toSet());
    return new Arrival(
        point,
        isRewound(mirror, offer),
        sources,
        offer.parts().stream()
            .map(
                part ->
                    new Appearance(
                        part.key(), part.name(), part.spec().labels().values(), part.isProtected()))
            .toList(),
        appearances(mirror),
        protectedKeys,
        new KeptSnapshots(site).contents(mirror),
        site.now());
  }

  /**
   * Whether the source may have lost data that the standby has. That doesn't concern a site that
   * has just lost a split brain, whose data are saved already.
   */
  static boolean isRewound(Mirror mirror, Offer offer) {
    return offer.base().isEmpty()
        && !offer.isAhead()
        && !mirror.volumes().isEmpty()
        && (mirror.syncedAt() != null || mirror.appliedPoint().equals(mirror.newestPointName()));
  }

  private List<Appearance> appearances(Mirror mirror) {
    return mirror.volumes().stream()
        .flatMap(
            member -> site.find(member.id()).map(volume -> appearance(member, volume)).stream())
        .toList();
  }

  private static Appearance appearance(MirroredVolume member, Volume volume) {
    SourceTraits source = member.source();
    return new Appearance(
        member.key(),
        source == null ? volume.name() : source.name(),
        volume.labels().values(),
        source != null && source.isProtected());
  }
}
