package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.time.Instant;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code sandrift mirror verify}, which compares a mirror's data at both sites. */
@Command(
    name = "verify",
    description = {
      "Compare the data of both sites by their checksums. Run this at the standby.",
      "",
      "The servers also do this monthly, and copy again what differs. The comparison continues if this command is ended."
    },
    exitCodeList = "1:the sites differed, or the server refused or failed; the message says why",
    footer = "  sandrift mirror verify shop")
final class MirrorVerifyCommand implements Runnable {

  @Mixin private MirrorArgument mirror = new MirrorArgument();
  @Mixin private WaitOption wait = new WaitOption();
  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorApi api = shared.api();
    String name = mirror.name();
    Instant before = api.get(name).value().verified();
    Answer<MirrorView> begun = api.verify(name);
    if (!wait.waits()) {
      shared.printResult(
          begun, "Began to compare mirror '" + name + "'.", WaitOption.whereToLook(name));
      return;
    }
    Answer<MirrorView> answer = shared.watch(api, name).until(view -> view.verification() == null);
    MirrorView ended = answer.value();
    if (Objects.equals(ended.verified(), before)) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "the comparison was abandoned; see 'sandrift mirror status " + name + "'");
    }
    if (ended.differingBytes() == 0) {
      shared.printResult(answer, "Mirror '" + name + "' is equal at both sites.");
      return;
    }
    shared.printResult(answer);
    throw new CommandFailure(
        ExitCode.FAILURE,
        "%s of mirror '%s' differed; 'sandrift mirror sync %2$s' copies it again, and 'sandrift store scrub' checks each site's disks"
            .formatted(new ByteSize(ended.differingBytes()), name));
  }
}
