package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.VolumeRecoveryRequest;
import io.sandrift.volume.api.volumes.VolumeRecoveryView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.NameArgument;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift volume recover}, which brings back the partitions that have lost all
 * in-sync replicas, from the data that one server still has. This is a last resort that loses data,
 * so the command shows what would be lost, and asks first.
 */
@Command(
    name = "recover",
    description = {
      "Recover partitions that have lost all in-sync copies, from the data that one server still has.",
      "",
      "The last resort: it loses data, and starting the missing servers loses none. Shows what would be lost, and asks. Unmount the volume first, and check its file system afterwards."
    },
    exitCodeList = {
      ExitCode.FAILURE_LINE + "; or the answer was no",
      ExitCode.USAGE_LINE + "; or --accept-loss is missing, or a terminal to ask at",
      ExitCode.NOT_FOUND_LINE,
      "4:there is nothing to recover, or it isn't safe; the message says why"
    },
    footer = {
      "  sandrift volume recover db --from server-1",
      "  sandrift volume recover db --accept-loss --from server-1 --is-off server-2"
    })
final class VolumeRecoverCommand implements Runnable {

  @Mixin private NameArgument name = new NameArgument();

  @Option(
      names = "--from",
      required = true,
      paramLabel = "SERVER",
      description = "The running server whose copies are kept.")
  private String from = "";

  @Option(names = "--accept-loss", description = "Do it; without this, the loss is only shown.")
  private boolean acceptsLoss;

  @Option(
      names = "--is-off",
      arity = "1..*",
      split = ",",
      paramLabel = "OTHER",
      description = "Confirm that these servers are off, and can't come back by themselves.")
  private List<String> off = new ArrayList<>();

  @Mixin private Consent.Always consent = new Consent.Always();

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    AdminClient client = shared.connect();
    String path = name.path() + "/recovery";
    Answer<VolumeRecoveryView> answer =
        client.get(
            path
                + "?from="
                + ApiPaths.encoded(from)
                + (off.isEmpty() ? "" : "&isOff=" + ApiPaths.encoded(String.join(",", off))),
            VolumeRecoveryView.class);
    VolumeRecoveryView preview = answer.value();
    show(answer);
    if (preview.obstacle() != null) {
      throw new CommandFailure(ExitCode.CONFLICT, ControlCharacters.escapeLine(preview.obstacle()));
    }
    confirm();
    VolumeRecoveryRequest request =
        new VolumeRecoveryRequest(from, off, /* acceptLoss= */ true, preview.fingerprint());
    VolumeRecoveryView done = client.post(path, request, VolumeRecoveryView.class).value();
    int taken = done.taken();
    int left = done.partitions().size() - taken;
    shared.note(
        "Recovered %s of '%s' from %s. %s"
            .formatted(
                Words.counted(taken, "partition"),
                name,
                from,
                left == 0
                    ? "Check its file system before you use it."
                    : "Still to be recovered from other servers: " + left + "."));
  }

  private void show(Answer<VolumeRecoveryView> answer) {
    VolumeRecoveryView preview = answer.value();
    if (!preview.partitions().isEmpty() || !shared.isTable()) {
      shared.print(answer, VolumeRecoverCommand::table);
    }
    if (preview.taken() > 0) {
      shared.note(
          "This changes %d of %s, in stripes all over the volume and its snapshots."
              .formatted(preview.taken(), Words.counted(preview.of(), "partition")));
    }
    if (preview.relatives() != null) {
      shared.note(
          "Its relatives lose the same: " + VolumeViews.relatives(preview.relatives()) + ".");
    }
    preview
        .givenUp()
        .forEach(
            server ->
                shared.note(
                    "If " + server + " returns, its copies of these partitions are erased."));
  }

  private static TextTable table(VolumeRecoveryView preview) {
    record Fate(String copy, String outcome) {}
    Map<Fate, List<Integer>> alike = new LinkedHashMap<>();
    for (VolumeRecoveryView.Partition each : preview.partitions()) {
      alike
          .computeIfAbsent(new Fate(each.copy(), each.outcome()), first -> new ArrayList<>())
          .add(each.partition());
    }
    TextTable table = TextTable.headed("PARTITIONS", "COPY", "OUTCOME", "NUMBERS");
    alike.forEach(
        (fate, numbers) ->
            table.row(
                Integer.toString(numbers.size()),
                fate.copy(),
                fate.outcome(),
                Words.ranges(numbers)));
    return table;
  }

  private void confirm() {
    if (!acceptsLoss) {
      throw new CommandFailure(
          ExitCode.USAGE, "nothing was changed; to continue, repeat with --accept-loss");
    }
    consent.require(() -> "Lose these data of '" + name + "' for good?");
  }
}
