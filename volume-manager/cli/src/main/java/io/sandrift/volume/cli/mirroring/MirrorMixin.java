package io.sandrift.volume.cli.mirroring;

import io.sandrift.load.json.Json;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.text.ControlCharacters;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** The options, exit codes and output that the mirror commands share. */
@Command(exitCodeList = {MirrorMixin.NOT_FOUND_LINE, MirrorMixin.CONFLICT_LINE})
final class MirrorMixin extends AdminMixin {

  static final String NOT_FOUND_LINE = "3:there is no such mirror, pair or volume";
  static final String CONFLICT_LINE = "4:it exists already, is in use, or a site's role forbids it";

  MirrorApi api() {
    return new MirrorApi(connect());
  }

  MirrorWatch watch(MirrorApi api, String mirror) {
    return new MirrorWatch(api, mirror, this::note);
  }

  /** Prints a result for programs, or else the sentences, each on a line. */
  void printResult(Object result, String... sentences) {
    if (isTable()) {
      Stream.of(sentences).filter(each -> !each.isEmpty()).forEach(this::println);
    } else {
      format().stream(out(), Json.MAPPER.valueToTree(result));
    }
  }

  void println(String line) {
    out().println(ControlCharacters.escapeLine(line));
    out().flush();
  }
}
