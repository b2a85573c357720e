package io.sandrift.volume.cli.mirroring;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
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

  /** Prints an answer for programs, as it was received, or else the sentences. */
  void printResult(Answer<?> answer, String... sentences) {
    printResult(answer.json(), sentences);
  }

  /** Prints a result for programs, or else the sentences, each on a line. */
  void printResult(JsonNode result, String... sentences) {
    if (isTable()) {
      Stream.of(sentences).filter(each -> !each.isEmpty()).forEach(this::println);
    } else {
      format().stream(out(), result);
    }
  }

  void println(String line) {
    out().println(ControlCharacters.escapeLine(line));
    out().flush();
  }
}
