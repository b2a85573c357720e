package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.Setting;
import io.sandrift.server.settings.SettingsReader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirstStartCheckTest {

  @TempDir Path directory;

  @Test
  void aMissingTokenFileIsFound() throws Exception {
    assertRefused(ServerSettings.ADMIN_TOKEN_FILE);
  }

  @Test
  void anAdminCertificateWithoutAKeyIsFound() throws Exception {
    assertRefused(ServerSettings.ADMIN_TLS_CERTIFICATE);
  }

  @Test
  void aMissingSecretFileIsFound() throws Exception {
    assertRefused(ServerSettings.CLUSTER_SECRET_FILE);
  }

  private void assertRefused(Setting<String> file) throws Exception {
    NodeSettings settings =
        new SettingsReader().flag(file, directory.resolve("missing").toString()).conclude();

    assertThatThrownBy(() -> FirstStartCheck.check(settings))
        .isInstanceOf(SetupException.class)
        .hasMessageContaining(file.key());
  }
}
