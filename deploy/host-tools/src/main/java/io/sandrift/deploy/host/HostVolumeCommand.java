package io.sandrift.deploy.host;

import io.sandrift.deploy.linux.HostFailure;
import io.sandrift.server.node.member.HostToken;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TokenInput;
import io.sandrift.volume.lineage.SnapshotName;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Parameters;

/**
 * The base class of the {@code sandrift host} commands. It parses the volume name or token, and
 * maps failures to exit codes.
 */
abstract class HostVolumeCommand implements Runnable {

  @Parameters(
      arity = "0..*", // A pasted token may be broken by spaces.
      hideParamSyntax = true,
      paramLabel = "VOLUME[:NAME]",
      description =
          "A volume or a snapshot. To attach, also a token from 'sandrift attachment token'; without this, or with -, the command asks for one, or reads standard input.")
  private List<String> words = new ArrayList<>();

  private final Function<String, HostVolume> volumes;

  HostVolumeCommand(Function<String, HostVolume> volumes) {
    this.volumes = volumes;
  }

  abstract void run(HostVolume volume) throws IOException;

  /** The token that was given in place of a name. */
  Optional<HostToken> token() {
    String typed = String.join(" ", words);
    return HostToken.looksLikeToken(typed) ? Optional.of(HostToken.parse(typed)) : Optional.empty();
  }

  private static String readToken() {
    String text = TokenInput.read(List.of(), "sandrift attachment token");
    if (!HostToken.looksLikeToken(text)) {
      // It may be another secret, so it isn't quoted.
      throw new CommandFailure(
          ExitCode.USAGE, "standard input holds no token from 'sandrift attachment token'");
    }
    return text;
  }

  private String name() {
    try {
      String text = token().map(HostToken::volume).orElse(String.join(" ", words));
      return VolumeName.ofTarget(text)
          .map(VolumeName::value)
          .orElseGet(
              () ->
                  text.contains(":")
                      ? SnapshotName.parse(text).toString()
                      : new VolumeName(text).value());
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  /** The volume that a snapshot is of. */
  HostVolume originOf(HostVolume snapshot) {
    return volumes.apply(SnapshotName.parse(snapshot.name).volume().value());
  }

  @Override
  public final void run() {
    try {
      if (words.isEmpty() && !(this instanceof AttachCommand)) {
        throw new CommandFailure(ExitCode.USAGE, "name a volume or a snapshot");
      }
      if (TokenInput.isOmitted(words)) {
        words = List.of(readToken());
      }
      HostVolume volume = volumes.apply(name());
      volume.convertOldIface();
      run(volume);
    } catch (AccessDeniedException e) {
      throw new CommandFailure(
          ExitCode.DENIED,
          // sudo-rs ignores -E.
          "only root may use "
              + e.getFile()
              + "; repeat the command with sudo"
              + " --preserve-env=SANDRIFT_ADMIN,SANDRIFT_ADMIN_CA,SANDRIFT_TOKEN,SANDRIFT_TOKEN_FILE",
          e);
    } catch (IOException | HostFailure e) {
      throw new CommandFailure(ExitCode.FAILURE, String.valueOf(e.getMessage()), e);
    }
  }
}
