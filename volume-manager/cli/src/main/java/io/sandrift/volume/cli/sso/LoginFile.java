package io.sandrift.volume.cli.sso;

import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.files.DurableFiles;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The token file that {@code sandrift login} writes. A remark after the token marks it, because a
 * user's token can't be shown again, and so must never be replaced or deleted.
 */
record LoginFile(Path path) {
  private static final String REMARK = "# Written by 'sandrift login'.";

  /** Whether the file holds the token of a sign-in. */
  boolean isOfLogin() {
    try {
      return Files.isRegularFile(path) && TextFile.read(path).contains(REMARK);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Creates the directory, and refuses a file that holds anything else. */
  void prepare() {
    try {
      if (TextFile.isStandard(path)
          || (Files.exists(path)
              && !isOfLogin()
              && !(Files.isRegularFile(path) && Files.size(path) == 0))) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            path
                + " isn't from 'sandrift login', and may hold a token that can't be shown again; move it away, or name another file with --token-file");
      }
      Files.createDirectories(path.toAbsolutePath().resolveSibling("."));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  void write(String token) {
    prepare();
    try {
      DurableFiles.replacePrivate(
          path, (token + "\n" + REMARK + "\n").getBytes(StandardCharsets.UTF_8), null);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  void delete() {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static CommandFailure failure(IOException cause) {
    return new CommandFailure(
        ExitCode.FAILURE,
        "the token's file can't be used: "
            + FileFailure.describe(cause)
            + "; name another with --token-file",
        cause);
  }
}
