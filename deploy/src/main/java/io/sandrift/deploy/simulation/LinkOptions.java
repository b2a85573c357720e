package io.sandrift.deploy.simulation;

import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.Locality;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of {@code sandrift simulate} that describe a {@link LinkScenario}. */
final class LinkOptions {

  @Option(
      names = "--one-link",
      required = true,
      description =
          "Give each server one link for its hosts and the other servers instead. All hosts begin at a"
              + " third of the servers, and nothing fails.")
  @SuppressWarnings("UnusedVariable") // Picocli creates this group if the option is given.
  private boolean isChosen;

  @Option(
      names = "--link-speeds",
      paramLabel = "MBIT",
      split = ",",
      description = "With --one-link: Mbit/s; the servers take these in turn (default 1000).")
  private List<Double> megabits = new ArrayList<>(List.of(1000.0));

  @Option(
      names = "--unknown-speed",
      description = "With --one-link: the servers don't know the speed of their links.")
  private boolean isSpeedUnknown;

  @Option(
      names = "--copies",
      paramLabel = "N",
      description = "With --one-link: copies of each volume (default 2).")
  private int copies = 2;

  @Option(
      names = "--locality",
      paramLabel = "KIND",
      description = "With --one-link: the volumes are auto, local or striped (default auto).")
  private String locality = "auto";

  @Option(
      names = "--volume-size",
      paramLabel = "SIZE",
      description = "With --one-link: the data in each host's volume (default 1GiB).")
  private String volumeSize = "1GiB";

  @Option(
      names = "--reads",
      paramLabel = "SHARE",
      split = ",",
      description =
          "With --one-link: the share of reads; the hosts take these in turn (default 0.7).")
  private List<Double> readShares = new ArrayList<>(List.of(0.7));

  @Option(
      names = "--queue-depth",
      paramLabel = "N",
      description =
          "With --one-link: a host's commands of 64 KiB in flight (default 16). Hosts work as fast as"
              + " they can, unless --utilisation gives them a fixed rate.")
  private int queueDepth = 16;

  /**
   * @param common supplies the seed, the servers, the noise and the gossip
   * @param demand see {@link LinkScenario#demand}
   */
  LinkScenario scenario(Scenario common, int hosts, double demand) {
    return new LinkScenario(
        common.seed(),
        common.servers(),
        hosts,
        copies,
        locality(),
        readShares,
        ByteSize.parse(volumeSize).bytes(),
        megabits,
        !isSpeedUnknown,
        queueDepth,
        demand,
        common.noise(),
        common.gossipDelay(),
        common.gossipLoss());
  }

  private Locality locality() {
    return Stream.of(Locality.AUTO, Locality.LOCAL, Locality.STRIPED)
        .filter(kind -> kind.name().equalsIgnoreCase(locality))
        .findAny()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "--locality is '" + locality + "', expected auto, local or striped"));
  }
}
