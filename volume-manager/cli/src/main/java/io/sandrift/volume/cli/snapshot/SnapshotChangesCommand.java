package io.sandrift.volume.cli.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.api.snapshots.ChangeList;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift snapshot changes}, which lists the byte ranges that may differ
 * between two snapshots, or all ranges that one snapshot holds. It prints the ranges as they
 * arrive, because there may be millions.
 */
@Command(
    name = "changes",
    description = {
      "List the byte ranges that may differ between two snapshots; of one, all that it holds.",
      "",
      "No data are read for this, so a block that was written over with the same bytes is listed."
    },
    footer = {
      "  sandrift snapshot changes db:monday db:tuesday",
      "  sandrift snapshot changes db:monday -o json | jq '.ranges[]'"
    })
final class SnapshotChangesCommand implements Runnable {

  /** Wide enough for the largest volume. */
  private static final String ROW = "%14s  %14s  %s\n";

  @Parameters(
      arity = "1..2",
      paramLabel = "VOLUME:NAME",
      converter = SnapshotArgument.Converter.class,
      description = "The earlier snapshot and the later one, of one volume or its clones.")
  private List<SnapshotName> names = new ArrayList<>();

  @Mixin private SnapshotMixin shared = new SnapshotMixin();

  private long count;
  private long dataBytes;
  private long zeroBytes;

  @Override
  public void run() {
    if (names.size() > 2) {
      throw shared.misuse("name one snapshot, or two");
    }
    Stream<Answer<ChangeList>> parts = parts();
    if (!shared.isTable()) {
      Stream<JsonNode> ranges = parts.flatMap(part -> part.part("ranges").valueStream());
      // Jackson writes an iterator's elements as they come.
      shared.format().stream(shared.out(), Map.of("ranges", ranges.iterator()));
      return;
    }
    shared.out().print(ROW.formatted("OFFSET", "LENGTH", "READS"));
    parts.forEachOrdered(part -> part.value().ranges().forEach(this::print));
    shared.out().flush();
    shared.remark(
        "%s: %s of data, %s of zeros"
            .formatted(
                Words.counted(count, "range"), new ByteSize(dataBytes), new ByteSize(zeroBytes)));
  }

  /** Requests the first part at once, and further parts as they are needed. */
  private Stream<Answer<ChangeList>> parts() {
    AdminClient server = shared.connect();
    String since = names.size() == 2 ? "since=" + names.get(0) + "&" : "";
    String from =
        SnapshotCommand.SNAPSHOTS
            + "/"
            + names.get(names.size() - 1)
            + "/changes?"
            + since
            + "offset=";
    return Stream.iterate(
            Optional.of(server.get(from + 0, ChangeList.class)),
            Optional::isPresent,
            part ->
                part.map(last -> last.value().nextOffset())
                    .map(offset -> server.get(from + offset, ChangeList.class)))
        .map(Optional::orElseThrow);
  }

  private void print(ChangeList.Range range) {
    count++;
    zeroBytes += range.zero() ? range.length() : 0;
    dataBytes += range.zero() ? 0 : range.length();
    shared
        .out()
        .print(ROW.formatted(range.offset(), range.length(), range.zero() ? "zeros" : "data"));
  }
}
