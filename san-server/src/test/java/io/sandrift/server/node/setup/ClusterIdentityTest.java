package io.sandrift.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A server needs the cluster's secret and its own earlier data to join the cluster. */
@Timeout(120)
class ClusterIdentityTest {

  private static final ServerId SERVER = new ServerId("a");

  @TempDir Path directory;

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();

  @Test
  void aServerThatComesAgainWithItsDataIsTaken() throws Exception {
    UUID data = UUID.randomUUID();
    DataIdentity.verify(zookeeper, SERVER, data, settings());
    assertThatCode(() -> DataIdentity.verify(zookeeper, SERVER, data, settings()))
        .doesNotThrowAnyException();
  }

  @Test
  void aServerThatComesAgainWithOtherDataIsRefusedAndToldWhatToDo() throws Exception {
    UUID known = UUID.randomUUID();
    DataIdentity.verify(zookeeper, SERVER, known, settings());
    assertThatThrownBy(() -> DataIdentity.verify(zookeeper, SERVER, UUID.randomUUID(), settings()))
        .isInstanceOf(SetupException.class)
        .hasMessageContaining("is its disk mounted")
        .hasMessageContaining("store.replaces=" + known);
  }

  @Test
  void lostDataCanBeReplacedOnceTheirIdIsGiven() throws Exception {
    UUID lost = UUID.randomUUID();
    UUID anew = UUID.randomUUID();
    DataIdentity.verify(zookeeper, SERVER, lost, settings());
    NodeSettings replacing =
        new SettingsReader().flag(ServerSettings.STORE_REPLACES, lost.toString()).conclude();
    DataIdentity.verify(zookeeper, SERVER, anew, replacing);
    DataIdentity.verify(zookeeper, SERVER, anew, settings());
    assertThatThrownBy(() -> DataIdentity.verify(zookeeper, SERVER, lost, settings()))
        .isInstanceOf(SetupException.class);
  }

  @Test
  void otherServersHaveDataOfTheirOwn() throws Exception {
    DataIdentity.verify(zookeeper, SERVER, UUID.randomUUID(), settings());
    assertThatCode(
            () -> DataIdentity.verify(zookeeper, new ServerId("b"), UUID.randomUUID(), settings()))
        .doesNotThrowAnyException();
  }

  @Test
  void theFirstServerMakesASecretAndTheOthersFindIt() throws Exception {
    byte[] secret = ClusterSecret.find(settings(), zookeeper);
    assertThat(secret).hasSizeGreaterThanOrEqualTo(32);
    assertThat(ClusterSecret.find(settings(), zookeeper)).isEqualTo(secret);
  }

  @Test
  void aSecretInAFileIsTakenWithoutTheSpaceAroundIt() throws Exception {
    Path file = secret("  a secret that is long enough\n", "rw-------");
    assertThat(ClusterSecret.find(secretFile(file), zookeeper))
        .asString()
        .isEqualTo("a secret that is long enough");
  }

  @Test
  void aSecretThatOthersCanReadIsRefused() throws Exception {
    Path file = secret("a secret that is long enough", "rw-r-----");
    assertThatThrownBy(() -> ClusterSecret.find(secretFile(file), zookeeper))
        .isInstanceOf(SetupException.class)
        .hasMessageContaining("chmod 600 " + file);
  }

  @Test
  void aSecretThatIsTooShortIsRefused() throws Exception {
    Path file = secret("short", "rw-------");
    assertThatThrownBy(() -> ClusterSecret.find(secretFile(file), zookeeper))
        .isInstanceOf(SetupException.class)
        .hasMessageContaining("5 bytes, expected 16 or more");
  }

  @Test
  void aSecretFileThatIsMissingIsNamed() {
    Path file = directory.resolve("missing");
    assertThatThrownBy(() -> ClusterSecret.find(secretFile(file), zookeeper))
        .isInstanceOf(SetupException.class)
        .hasMessageContaining(file.toString());
  }

  private Path secret(String content, String permissions) throws Exception {
    Path file = Files.writeString(directory.resolve("secret"), content);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
  }

  private static NodeSettings secretFile(Path file) throws Exception {
    return new SettingsReader()
        .flag(ServerSettings.CLUSTER_SECRET_FILE, file.toString())
        .conclude();
  }

  private static NodeSettings settings() throws Exception {
    return new SettingsReader().conclude();
  }
}
