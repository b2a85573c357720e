package io.sandrift.server.admin.query;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.ServedVolumes.Served;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.redundancy.Redundancy;
import io.sandrift.volume.redundancy.RedundancyMessages;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Builds the JSON for volumes, their redundancy and servers, which several admin API resources
 * share. The OpenAPI document describes these formats.
 */
public final class Views {

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** Without this limit, a list of a thousand clones would have a million names. */
  private static final int MAX_RELATIVES = 8;

  private Views() {}

  /**
   * @param served the volume's state at the answering server
   * @param total the volume's usage summed over all servers
   */
  public static ObjectNode volume(Volume volume, Served served, UsageQuery.Share total) {
    ObjectNode view =
        JSON.objectNode().put("name", volume.name().value()).put("id", volume.id().toString());
    view.setAll(VolumeProperties.write(volume.spec()));
    view.set(Labels.FIELD, volume.labels().json());
    view.put("allocatedBytes", total.allocatedBytes())
        .put("created", volume.created().toString())
        .put("target", volume.targetName())
        .put("protected", volume.status().isProtected())
        .put("lun", 0)
        .put("online", served.online())
        .put("sessions", total.sessions())
        .put("localShare", total.requests().localShare());
    if (volume.isDeleted()) {
      view.put("deleted", volume.deletion().at().toString());
    }
    if (!origin(volume).isEmpty()) {
      view.put("from", origin(volume));
    }
    if (!total.missing().isEmpty()) {
      view.put("missing", total.missing());
    }
    served.urls().forEach(view.putArray("urls")::add);
    return view;
  }

  /** What a volume was made from, by the name that it had then; empty if that isn't known. */
  public static String origin(Volume volume) {
    return volume.status().origin().replaceFirst("~[0-9a-f]+", "");
  }

  /** Adds a volume's snapshots, origin and relatives. */
  public static ObjectNode withFamily(ObjectNode view, Volume volume, NamedLineage family) {
    view.put("lineage", volume.lineage().toString())
        .put("snapshots", family.snapshotsOf(volume).size());
    family.lineage().branchOf(volume.id()).ifPresent(branch -> view.put("branch", branch.number()));
    family
        .originOf(volume)
        .ifPresent(
            point -> {
              ObjectNode origin = view.putObject("origin").put("number", point.number());
              family.nameOf(point).ifPresent(name -> origin.put("name", name.toString()));
            });
    VolumeName countedAt = family.countedAt();
    if (!countedAt.equals(volume.name())) {
      view.put("allocatedBytes", 0).put("dataBytes", 0).put("countedAt", countedAt.value());
    }
    return withRelatives(view, volume, family);
  }

  public static ObjectNode withRelatives(ObjectNode view, Volume volume, NamedLineage family) {
    List<VolumeName> relatives = family.relativesOf(volume);
    if (!relatives.isEmpty()) {
      view.putObject("relatives")
          .put("count", relatives.size())
          .set("names", names(relatives.stream().limit(MAX_RELATIVES).toList()));
    }
    return view;
  }

  public static ObjectNode redundancy(Redundancy volume, Optional<String> advice) {
    ObjectNode view =
        JSON.objectNode()
            .put("state", volume.state().toString())
            .put("copies", volume.copies())
            .put("wanted", volume.wanted())
            .put("summary", RedundancyMessages.summary(volume));
    advice.ifPresent(words -> view.put("advice", words));
    view.putObject("partitions")
        .put("lacking", volume.lacking().size())
        .put("unreachable", volume.unreachable().size())
        .put("surplus", volume.surplus())
        .put("sharingAZone", volume.sharingAZone());
    view.set("away", names(volume.away()));
    view.putObject("nextLoss")
        .put("effect", volume.nextLoss().toString())
        .put("summary", RedundancyMessages.nextLoss(volume));
    volume.rebuild().ifPresent(rebuild -> view.set("rebuild", rebuild(rebuild)));
    return view;
  }

  /** How many partitions each server leads. */
  public static ObjectNode primaries(Redundancy volume) {
    Map<ServerId, Integer> counts = new TreeMap<>();
    volume.partitions().forEach(each -> counts.merge(each.entry().primary(), 1, Integer::sum));
    ObjectNode view = JSON.objectNode();
    counts.forEach((server, count) -> view.put(server.value(), count));
    return view;
  }

  private static ObjectNode rebuild(Redundancy.Rebuild rebuild) {
    ObjectNode view =
        JSON.objectNode()
            .put("bytesLeft", rebuild.bytesLeft())
            .put("bytesPerSecond", rebuild.bytesPerSecond());
    rebuild.timeLeft().ifPresent(time -> view.put("secondsLeft", time.toSeconds()));
    return view.set("servers", names(rebuild.servers()));
  }

  public static ArrayNode names(List<?> named, int most) {
    return names(named.subList(0, Math.min(most, named.size())));
  }

  public static ArrayNode names(Collection<?> named) {
    ArrayNode names = JSON.arrayNode();
    named.forEach(each -> names.add(each.toString()));
    return names;
  }
}
