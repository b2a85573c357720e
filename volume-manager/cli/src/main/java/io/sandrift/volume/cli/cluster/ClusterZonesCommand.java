package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.cli.Cells.joined;
import static io.sandrift.volume.cli.Cells.size;

import io.sandrift.volume.api.cluster.ZoneList;
import io.sandrift.volume.api.cluster.ZonesRequest;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.Cells;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift cluster zones}, which shows whether the cluster would survive the
 * failure of each zone (failure domain). It also sets which zone keeps serving after a network
 * split, and which hosts are in which zone.
 */
@Command(
    name = "zones",
    description = {
      "Show whether each zone may fail, and why not. Choose the zone that keeps serving when the link between zones is cut, and say which hosts are in which zone.",
      "",
      "A host gets a server in its own zone. One on a storage machine needs no subnet."
    },
    footer = {
      "  sandrift cluster zones",
      "  sandrift cluster zones --prefer east",
      "  sandrift cluster zones --hosts east=10.1.0.0/25 --hosts west=10.1.0.128/25,10.2.0.7"
    })
final class ClusterZonesCommand implements Runnable {
  private static final String PATH = "/v1/zones";
  private static final String NONE = "none";

  @Option(
      names = "--prefer",
      paramLabel = "ZONE|none",
      description =
          "The zone that keeps serving after a network split; the hosts' platform must prefer the same. With none, it is the larger of two zones, or else that of the first server.")
  private @Nullable String preferred;

  @Option(
      names = "--hosts",
      paramLabel = "ZONE=SUBNET,...",
      description =
          "Replace the subnets of a zone's hosts; ZONE=none removes them. May be repeated.")
  private List<String> hosts = new ArrayList<>();

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Map<String, List<String>> subnets = new LinkedHashMap<>();
    hosts.forEach(each -> addSubnets(each, subnets));
    ZonesRequest change =
        new ZonesRequest(
            Optional.ofNullable(preferred).map(zone -> zone.strip().equals(NONE) ? "" : zone),
            hosts.isEmpty() ? null : subnets);
    AdminClient server = shared.connect();
    Answer<ZoneList> answer =
        preferred == null && hosts.isEmpty()
            ? server.get(PATH, ZoneList.class)
            : server.put(PATH, change, ZoneList.class);
    shared.print(answer, ClusterZonesCommand::table);
    if (shared.isTable()) {
      ZoneList zones = answer.value();
      if (zones.zones().isEmpty()) {

        shared.out().println("No machine names a zone; see --zone, and the setting server.zone.");
      }
      zones
          .notes()
          .forEach(note -> shared.out().println("note: " + ControlCharacters.escapeLine(note)));
      shared.out().flush();
    }
  }

  private static void addSubnets(String typed, Map<String, List<String>> byZone) {
    String[] parts = typed.split("=", 2);
    if (parts.length < 2) {
      throw new CommandFailure(
          ExitCode.USAGE, "--hosts takes a zone and its subnets, as in east=10.1.0.0/25");
    }
    List<String> subnets = byZone.computeIfAbsent(parts[0].strip(), zone -> new ArrayList<>());
    Arrays.stream(parts[1].split("[,\\s]+"))
        .filter(each -> !each.isEmpty() && !each.equals(NONE))
        .forEach(subnets::add);
  }

  private static TextTable table(ZoneList zones) {
    TextTable table = TextTable.headed("ZONE", "SERVERS", "VOTES", "FREE", "HOSTS", "MAY FAIL");
    for (ZoneList.Zone zone : zones.zones()) {
      table.row(
          zone.name() + (zone.name().equals(zones.preferred()) ? " (preferred)" : ""),
          joined(zone.servers(), " "),
          Cells.orDash(zone.votes()),
          zone.servers().isEmpty() ? "-" : size(zone.freeBytes()),
          joined(zone.hosts(), " "),
          zone.mayFail() ? "yes" : "no: " + joined(zone.risks(), "; "));
    }

    return table;
  }
}
