package io.sandrift.volume.cli;

import io.sandrift.volume.files.DurableFiles;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.text.Hashes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The tokens in {@code ~/.config/sandrift}, which commands use if the user names none. Each goes
 * only to its {@link Audience}.
 *
 * <ul>
 *   <li>{@code logins} has one {@link LoginFile} for each cluster.
 *   <li>The user may put a token into {@code token}. It belongs to the first cluster that accepts
 *       it, which is recorded in {@code token-cluster}.
 * </ul>
 */
record SavedTokens(Path directory) {

  static SavedTokens ofUser() {
    return new SavedTokens(Path.of(System.getProperty("user.home", ""), ".config", "sandrift"));
  }

  /** The token for this server, which may be asked whether it knows a new one. */
  Optional<String> tokenFor(AdminClient server) {
    LoginFile login = loginAt(server);
    return login.isFor(server) ? Optional.of(login.token()) : usersToken(server);
  }

  /** A client for a server that gets none of these tokens, which says why if one is needed. */
  AdminClient withheldFrom(AdminClient server) {
    Path file = directory.resolve("token");
    if (!Files.isReadable(file)) {
      return server;
    }
    return server.withTokenAdvice(
        new LoginFile(file).isOfLogin()
            ? "The sign-in in %s is from an earlier release; run 'sandrift login' again"
                .formatted(file)
            : "The token in %s wasn't sent, because it was first used with another address or authority; if it is this cluster's, as after 'cluster rotate-keys', delete %s"
                .formatted(file, directory.resolve("token-cluster")));
  }

  /** The file with the sign-in at this server's cluster, or else the file for a new one. */
  LoginFile loginAt(AdminClient server) {
    Path logins = directory.resolve("logins");
    LoginFile own = new LoginFile(logins.resolve(Hashes.hex(Audience.place(server), 8)));
    if (own.isFor(server) || !Files.isDirectory(logins)) {
      return own;
    }
    try (Stream<Path> files = Files.list(logins)) {
      return files
          .sorted()
          .map(LoginFile::new)
          .filter(file -> file.isFor(server))
          .findFirst()
          .orElse(own);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILURE, FileFailure.describe(e), e);
    }
  }

  private Optional<String> usersToken(AdminClient server) {
    Path file = directory.resolve("token");
    // A sign-in in this file doesn't say where it is from.
    if (!Files.isReadable(file) || new LoginFile(file).isOfLogin()) {
      return Optional.empty();
    }
    String token = AdminOption.read(file);
    Path record = directory.resolve("token-cluster");
    String heading = "# The token with the hash " + Hashes.hex(token, 8) + "\n";
    try {
      String text = Files.exists(record) ? Files.readString(record) : "";
      Optional<Audience> known = Audience.in(text).filter(any -> text.startsWith(heading));
      if (known.isPresent()) {
        return Optional.of(token).filter(any -> known.get().includes(server));
      }
      Optional<Audience> found = clusterThatAccepts(server.withToken(token));
      if (found.isPresent() && Files.isWritable(directory)) {
        byte[] bytes = (heading + found.get().line() + "\n").getBytes(StandardCharsets.UTF_8);
        // Commands may run at once, so each has its own temporary file.
        DurableFiles.replace(
            record, Files.createTempFile(directory, "token-cluster", ".new"), bytes);
      }
      return Optional.of(token);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILURE, FileFailure.describe(e) + "; name your token with --token-file", e);
    }
  }

  private static Optional<Audience> clusterThatAccepts(AdminClient server) {
    try {
      return Optional.of(Audience.ofCluster(server));
    } catch (CommandFailure e) {
      // The server knows a token that may not list the servers. Other failures recur in the
      // command.
      return e.getCause() instanceof AdminClient.Refused refused && refused.status() == 403
          ? Optional.of(Audience.of(server))
          : Optional.empty();
    }
  }
}
