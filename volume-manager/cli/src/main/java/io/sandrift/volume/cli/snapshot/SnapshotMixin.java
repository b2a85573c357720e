package io.sandrift.volume.cli.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.TextTable;
import picocli.CommandLine.Command;

/**
 * The picocli mixin of the snapshot commands. It adds their exit codes, and methods that print a
 * result or a remark, to the usual options for the server's address and the output format.
 */
@Command(exitCodeList = {SnapshotMixin.NOT_FOUND_LINE, SnapshotMixin.CONFLICT_LINE})
final class SnapshotMixin extends AdminMixin {

  static final String NOT_FOUND_LINE = "3:there is no such volume or snapshot";
  static final String CONFLICT_LINE = "4:it exists already, is in use, or a limit is reached";

  /** Prints a result, as a sentence in the table format. */
  void printResult(JsonNode result, String sentence) {
    print(result, () -> TextTable.headed(sentence));
  }

  /** Adds a remark for people, apart from the result. */
  void remark(String words) {
    if (isTable()) {
      note(words);
    }
  }
}
