package io.sandrift.volume.cli;

import io.sandrift.volume.files.DurableFiles;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The token file that {@code sandrift login} writes. A remark after the token marks it, because a
 * user's token can't be shown again, and so must never be replaced or deleted. A second remark
 * names its {@link Audience}.
 */
public record LoginFile(Path path) {
  private static final String REMARK = "# Written by 'sandrift login'.";

  /** Whether the file holds the token of a sign-in. */
  public boolean isOfLogin() {
    return text().contains(REMARK);
  }

  /** Whether the file holds a sign-in at this server's cluster. */
  public boolean isFor(AdminClient server) {
    return Audience.in(text()).filter(audience -> audience.includes(server)).isPresent();
  }

  /** Refuses a sign-in at another cluster. */
  void requireNotForeign(AdminClient server) {
    Audience.in(text())
        .filter(audience -> !audience.includes(server))
        .ifPresent(
            audience -> {
              throw new CommandFailure(
                  ExitCode.DENIED,
                  "%s holds a sign-in at %s, which isn't sent to %s; give each cluster its own file, or name none"
                      .formatted(path, audience.places().get(0), server));
            });
  }

  public String token() {
    return AdminOption.read(path);
  }

  private String text() {
    try {
      // Standard input and pipes can be read only once.
      return !TextFile.isStandard(path) && Files.isRegularFile(path) ? TextFile.read(path) : "";
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Creates the directory, and refuses a file that holds anything else. */
  public void prepare() {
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

  public void write(String token, Audience audience) {
    prepare();
    try {
      DurableFiles.replacePrivate(
          path,
          (token + "\n" + REMARK + "\n" + audience.line() + "\n").getBytes(StandardCharsets.UTF_8),
          null);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  public void delete() {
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
