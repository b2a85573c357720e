package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Names those who may have stored the addresses of a server that is to be removed, and don't learn
 * others by themselves. Does no I/O.
 *
 * @param ownUrl the server's admin URL; empty if it isn't running
 * @param stayingUrls the admin URLs that outlast it: the shared ones, and the other servers'
 * @param hasMultipath whether some volume is multipath, so that hosts know each server's portals
 */
public record AddressUsers(
    ServerId server,
    String ownUrl,
    List<String> stayingUrls,
    boolean hasSharedAdmin,
    boolean hasGroupPortal,
    boolean hasMultipath,
    List<Pair> pairs) {

  /** The paired sites that may lose their link. */
  List<String> warnings() {
    return pairs.stream().flatMap(pair -> warning(pair).stream()).toList();
  }

  private Optional<String> warning(Pair pair) {
    if (!Collections.disjoint(pair.knownAs(), stayingUrls)) {
      return Optional.empty();
    }
    String renewal =
        "run 'sandrift mirror token --replace %1$s' here, and 'sandrift mirror pair %2$s --as %1$s --replace' there"
            .formatted(pair.name(), pair.localName());
    if (pair.knownAs().isEmpty()) {
      return Optional.of(
          "paired site '%s' hasn't confirmed that it learns this site's addresses, so its mirrors stop when the servers from the day of pairing are gone; wait until 'sandrift mirror status' shows that the link works, or after the removal %s, with the same --address options as before"
              .formatted(pair.name(), renewal));
    }
    String known =
        "paired site '%s' knows this site only at %s"
            .formatted(pair.name(), Words.listed(pair.knownAs()));
    return Optional.of(
        pair.knownAs().contains(ownUrl)
            ? "%s, so its mirrors may stop without %s; wait until 'sandrift mirror status' there lists another server, or after the removal %s"
                .formatted(known, server, renewal)
            : "%s; if a port forwarding, proxy or DNS name leads from there to %s, point it at another server, or the mirrors stop"
                .formatted(known, server));
  }

  /** What to change in other programs, whose settings this cluster can't see. */
  List<String> notes() {
    List<String> notes = new ArrayList<>();
    notes.add(
        "Replace %s wherever it is configured: in Prometheus' targets, scripts and SANDRIFT_ADMIN, the CSI driver, Proxmox VE's storage.cfg, DNS names and proxies.%s"
            .formatted(
                ownUrl.isEmpty() ? "the admin address of " + server : ownUrl,
                stayingUrls.isEmpty()
                    ? ""
                    : " The cluster answers at " + stayingUrls.get(0) + "."));
    if (pairs.stream().anyMatch(pair -> pair.knownAs().contains(ownUrl))) {
      notes.add(
          "Paired sites change to the other servers by themselves. If a firewall admits them only to %s, admit them to another server, or the mirrors stop."
              .formatted(server));
    }
    if (!hasSharedAdmin) {
      notes.add(
          "Hosts that were attached with a token know up to three admin addresses. Repeat 'sandrift host attach VOLUME' on each while one of those still answers; later, it needs a new token.");
    }
    if (!hasGroupPortal || hasMultipath) {
      notes.add(
          "Hosts%s may log in at the portals of %s. Give them another server's: repeat 'sandrift host attach VOLUME', or their initiator's discovery."
              .formatted(hasGroupPortal ? " of multipath volumes" : "", server));
    }
    return notes;
  }
}
