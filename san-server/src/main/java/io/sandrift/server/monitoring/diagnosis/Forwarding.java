package io.sandrift.server.monitoring.diagnosis;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.ReadCounts.Reads;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a volume's diagnosis that says how many of its reads are forwarded to another server
 * or cross the network, and why.
 *
 * @param homeServer null if the volume is striped
 * @param forwardedShare from 0 to 1; null if no read was counted
 * @param networkShare the same for the bytes that are forwarded, or go to a host on another machine
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Forwarding(
    @Nullable ServerId homeServer,
    @Nullable Double forwardedShare,
    @Nullable Double networkShare,
    String summary) {

  static Forwarding of(
      VolumeName volume, Locality locality, @Nullable ServerId leader, List<Observation> seen) {
    ServerId home = locality == Locality.LOCAL || locality == Locality.AUTO ? leader : null;
    long all = 0;
    long forwarded = 0;
    long bytes = 0;
    double nearBytes = 0;
    for (Observation server : seen) {
      Reads reads = server.reads();
      if (reads != null && server.sessions() > 0) {
        all += reads.local() + reads.forwarded();
        forwarded += reads.forwarded();
        bytes += reads.localBytes() + reads.forwardedBytes();
        nearBytes += reads.localBytes() * server.nearShare();
      }
    }
    String reason =
        home == null ? whyStriped(volume, locality, seen) : whereSessionsAre(home, seen);
    if (all == 0) {
      return new Forwarding(home, null, null, reason);
    }
    long percent = Math.round(100.0 * forwarded / all);
    long crossing = Math.round(100 * (1 - nearBytes / Math.max(1, bytes)));
    return new Forwarding(
        home,
        percent / 100.0,
        crossing / 100.0,
        percent
            + " % of the reads are forwarded to another server. "
            + crossing
            + " % of the bytes read cross the network on their way to the host. "
            + reason);
  }

  private static String whereSessionsAre(ServerId home, List<Observation> seen) {
    return seen.stream()
        .filter(server -> server.sessions() > 0 && !server.server().equals(home.value()))
        .findFirst()
        .map(
            away ->
                "The volume's home server is %s, but a session is at %s; 'sandrift session show' says why."
                    .formatted(home, away.server()))
        .orElse("The volume's home server is " + home + ".");
  }

  private static String whyStriped(VolumeName volume, Locality locality, List<Observation> seen) {
    if (seen.stream().mapToInt(Observation::sessions).sum() > 1) {
      return "The volume is striped, since several sessions share it.";
    }
    return switch (locality) {
      case STRIPED ->
          "The volume is striped; 'sandrift volume set %s --locality local' asks for a home server."
              .formatted(volume);
      case SHARED -> "The volume has no home server, since it has linked clones or is multipath.";
      case AUTO, LOCAL ->
          "The volume has no home server now. It gets one at the server of its only host's session.";
    };
  }
}
