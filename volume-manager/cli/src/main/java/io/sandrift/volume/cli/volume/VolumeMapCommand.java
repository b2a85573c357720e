package io.sandrift.volume.cli.volume;

import static io.sandrift.volume.cli.Cells.sizeIfKnown;

import io.sandrift.volume.api.volumes.VolumeMapView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeMixin;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.redundancy.CopyState;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift volume map}, which shows which servers hold which of a volume's
 * partitions.
 */
@Command(
    name = "map",
    description = "Show which server holds which of a volume's partitions, and how many extents.",
    footer = {
      "  sandrift volume map scratch",
      "  sandrift volume map scratch --partitions",
      "  sandrift volume map scratch -o json | jq '.partitions[] | select(.server == \"a\")'"
    })
final class VolumeMapCommand implements Runnable {

  @Mixin private NameArgument name = new NameArgument();

  @Option(names = "--partitions", description = "A line for each partition, with its epoch.")
  private boolean partitions;

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    Answer<VolumeMapView> answer = shared.connect().get(name.path() + "/map", VolumeMapView.class);
    VolumeMapView map = answer.value();
    shared.print(answer.json(), () -> partitions ? partitions(map) : servers(map));
    if (shared.isTable()) {
      shared.err().println();
      VolumeViews.redundancy(TextTable.ofPairs(), map.redundancy()).print(shared.err());
      for (VolumeMapView.Server server : map.servers()) {
        if (server.missing() != null) {
          shared.note(server.missing());
        }
      }
    }
  }

  private static TextTable servers(VolumeMapView map) {
    TextTable table =
        TextTable.headed("SERVER", "PARTITIONS", "EXTENTS", "USED", "COPIES", "PRIMARY OF");
    for (VolumeMapView.Server server : map.servers()) {
      table.row(
          MissingDisk.inWords(server.server()),
          Integer.toString(server.partitions()),
          Objects.toString(server.extents(), "-"),
          sizeIfKnown(server.allocatedBytes()),
          Objects.toString(server.copies(), "-"),
          ranges(map.partitions(), server.server()));
    }
    return table;
  }

  private static TextTable partitions(VolumeMapView map) {
    TextTable table =
        TextTable.headed("PARTITION", "SERVER", "EPOCH", "COPIES", "IN SYNC", "STATE");
    for (VolumeMapView.Partition partition : map.partitions()) {
      table.row(
          Integer.toString(partition.partition()),
          MissingDisk.inWords(partition.server()),
          Long.toString(partition.epoch()),
          joined(partition.replicas()),
          joined(partition.inSync()),
          state(partition));
    }
    return table;
  }

  /** Returns {@code ok}, or the problem. */
  private static String state(VolumeMapView.Partition partition) {
    StringJoiner state = new StringJoiner(", ").setEmptyValue("ok");
    if (Boolean.FALSE.equals(partition.served())) {
      state.add("not served");
    }
    for (var copy : partition.copies().entrySet()) {
      if (!copy.getValue().is(CopyState.IN_SYNC)) {
        state.add(copy.getKey() + " " + copy.getValue());
      }
    }
    return MissingDisk.inWords(state.toString());
  }

  /** {@code 0-3,7} for the partitions of one server. */
  private static String ranges(List<VolumeMapView.Partition> partitions, String server) {
    List<Integer> numbers = new ArrayList<>();
    for (VolumeMapView.Partition partition : partitions) {
      if (partition.server().equals(server)) {
        numbers.add(partition.partition());
      }
    }
    return Words.ranges(numbers);
  }

  private static String joined(List<String> servers) {
    return MissingDisk.inWords(String.join(",", servers));
  }
}
