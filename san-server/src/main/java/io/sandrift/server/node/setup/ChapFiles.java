package io.sandrift.server.node.setup;

import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.Setting;
import io.sandrift.volume.files.SecretFile;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the initiators' CHAP requirements from the settings and the secret files. */
public final class ChapFiles {

  private static final Logger log = LoggerFactory.getLogger(ChapFiles.class);

  private ChapFiles() {}

  /**
   * Reads the secrets.
   *
   * @throws SetupException when a name lacks its secret or the other way round, when a secret is
   *     too short, or when others than its owner can read its file
   */
  public static Authentication authentication(NodeSettings settings) throws SetupException {
    ChapCredentials initiator =
        credentials(settings, ServerSettings.CHAP_USER, ServerSettings.CHAP_SECRET_FILE);
    ChapCredentials target =
        credentials(
            settings, ServerSettings.CHAP_TARGET_USER, ServerSettings.CHAP_TARGET_SECRET_FILE);
    if (initiator == null) {
      if (target != null) {
        throw new SetupException(
            "chap.target-user is set, but chap.user isn't: mutual CHAP needs both, each with its"
                + " secret");
      }
      return Authentication.NOT_REQUIRED;
    }
    try {
      return new Authentication.Chap(initiator, target);
    } catch (IllegalArgumentException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
  }

  private static @Nullable ChapCredentials credentials(
      NodeSettings settings, Setting<String> nameSetting, Setting<String> fileSetting)
      throws SetupException {
    String name = settings.get(nameSetting);
    String file = settings.get(fileSetting);
    if (name.isEmpty() && file.isEmpty()) {
      return null;
    }
    if (name.isEmpty() || file.isEmpty()) {
      throw new SetupException(
          nameSetting.key()
              + " and "
              + fileSetting.key()
              + " belong together; set both, or neither");
    }
    try {
      String secret = SecretFile.line(Path.of(file));
      if (!secret.equals(secret.strip())) {
        log.warn("{}: the white space around the secret in {} is part of it", fileSetting, file);
      }
      return new ChapCredentials(name, ChapSecret.of(secret));
    } catch (IOException e) {
      throw new SetupException(fileSetting.key() + ": " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new SetupException(fileSetting.key() + ": " + file + ": " + e.getMessage(), e);
    }
  }
}
