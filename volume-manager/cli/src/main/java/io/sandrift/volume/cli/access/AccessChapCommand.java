package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.access.AccessView;
import io.sandrift.volume.api.access.ChapRequest;
import io.sandrift.volume.api.access.MutualChapRequest;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeArgument;
import io.sandrift.volume.cli.VolumeMixin;
import io.sandrift.volume.files.SecretFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift access chap}, which sets or removes a CHAP user of a volume. Once a
 * volume has CHAP users, every initiator must log in as one of them.
 */
@Command(
    name = "chap",
    description =
        "Set or remove a volume's CHAP user. Once it has any, every initiator must log in as one of them.",
    exitCodeList = {"3:there is no such volume, or no such user", DisconnectOption.IN_USE_LINE},
    footer = {
      "  sandrift access chap db --user host1 --secret-file host1.secret",
      "  sandrift access chap db --user host1 --initiator iqn.2026-11.com.example:host1",
      "  sandrift access chap db --user db-target --secret-file target.secret --mutual",
      "  sandrift access chap db --user host1 --remove"
    })
final class AccessChapCommand implements Runnable {

  @Mixin private VolumeArgument volume = new VolumeArgument();

  @Option(names = "--user", required = true, paramLabel = "NAME", description = "CHAP name.")
  private String user = "";

  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      description =
          "File, readable only by you, whose first line is the secret: 12 to 255 bytes, best"
              + " random; - is standard input.")
  private @Nullable Path secretFile;

  @Option(
      names = {"-i", "--initiator"},
      paramLabel = "IQN",
      description =
          "Name of an initiator that may be this user, where others then may not; * at its end"
              + " stands for all that begin so. Can be given several times; an empty one, '', lets"
              + " all initiators be the user again. Without --secret-file it keeps its secret.")
  private List<String> initiators = new ArrayList<>();

  @Option(
      names = "--mutual",
      description = "Set the target's own credentials, for initiators that ask for mutual CHAP.")
  private boolean mutual;

  @Option(names = "--remove", description = "Remove it instead.")
  private boolean remove;

  @Mixin private DisconnectOption disconnect = new DisconnectOption();

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    boolean sets = secretFile != null || !initiators.isEmpty();
    if (remove == sets) {
      throw shared.misuse("give --secret-file, --initiator or both, or else --remove");
    }
    if (mutual && !initiators.isEmpty()) {
      throw shared.misuse(
          "--initiator is for users that initiators prove themselves as, --mutual for the target");
    }
    AdminClient server = shared.connect();
    Answer<AccessView> before = server.get(AccessCommand.path(volume), AccessView.class);
    String path = AccessCommand.path(volume) + (mutual ? "/mutual-chap" : "/chap");
    Answer<AccessView> access;
    if (remove) {
      access =
          server.delete(
              path + "?user=" + ApiPaths.encoded(user) + disconnect.parameters(), AccessView.class);
      AccessCommand.requireChanged(
          before,
          server.get(AccessCommand.path(volume), AccessView.class),
          "such CHAP user, '" + user + "'");
    } else {
      access = server.put(path, request(), AccessView.class);
    }
    DisconnectOption.print(shared, access);
  }

  private ApiRequest request() {
    String secret = secretFile == null ? null : secret(secretFile);
    if (mutual) {
      return new MutualChapRequest(user, Objects.requireNonNull(secret), disconnect.choice());
    }
    List<String> names =
        initiators.isEmpty() ? null : initiators.stream().filter(name -> !name.isEmpty()).toList();
    return new ChapRequest(user, secret, names, disconnect.choice());
  }

  static String secret(Path file) {
    try {
      return SecretFile.newSecret(file);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "--secret-file: " + e.getMessage(), e);
    }
  }
}
