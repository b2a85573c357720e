package io.sandrift.volume.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.backups.BackupStatusView;
import io.sandrift.volume.api.backups.BackupTargetView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.ControlCharacters;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** The options and exit codes of the backup commands. */
@Command(exitCodeList = {BackupMixin.NOT_FOUND_LINE, BackupMixin.CONFLICT_LINE})
final class BackupMixin extends AdminMixin {

  static final String NOT_FOUND_LINE = "3:there is no such volume, target or backup";
  static final String CONFLICT_LINE = "4:it exists already, is in use, or the key is wrong";
  private static final String STATUS = "/v1/backups";

  /**
   * The timeout of requests for which the server reads the root of every backup at a target, which
   * may be slow to reach.
   */
  static final Duration READ_TIMEOUT = Duration.ofMinutes(15);

  static String target(String name) {
    return "/v1/backup-targets/" + ApiPaths.encoded(name);
  }

  static Answer<BackupStatusView> status(AdminClient server) {
    return server.get(STATUS, BackupStatusView.class);
  }

  /** The target that the user named, or else the only one. */
  String orOnlyTarget(@Nullable String named) {
    if (named != null) {
      return named;
    }
    List<String> all =
        status(connect()).value().targets().stream().map(BackupTargetView::name).toList();
    if (all.size() != 1) {
      throw new CommandFailure(
          ExitCode.USAGE,
          all.isEmpty()
              ? "there is no backup target; add one with 'sandrift backup target add'"
              : "choose a target%s: %s"
                  .formatted(
                      command().findOption("--to") == null ? "" : " with --to",
                      String.join(", ", all)));
    }
    return all.get(0);
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Prints a result, or a sentence in place of a table. */
  void printResult(JsonNode result, String sentence) {
    if (isTable()) {
      out().println(ControlCharacters.escapeLine(sentence));
      out().flush();
    } else {
      format().stream(out(), result);
    }
  }

  void warn(String sentence) {
    note("Warning: " + sentence + ".");
  }

  void warnAll(@Nullable List<String> sentences) {
    if (sentences != null) {
      sentences.forEach(this::warn);
    }
  }
}
