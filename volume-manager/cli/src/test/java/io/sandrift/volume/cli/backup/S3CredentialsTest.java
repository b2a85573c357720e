package io.sandrift.volume.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class S3CredentialsTest {

  private static final String OTHER = "[other]\naws_access_key_id=X\naws_secret_access_key=x\n";

  @TempDir private Path home;

  private Path file(String text) throws IOException {
    Path file = Files.createDirectories(home.resolve(".aws")).resolve("credentials");
    return Files.setPosixFilePermissions(
        Files.writeString(file, text), PosixFilePermissions.fromString("rw-------"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "aws_access_key_id = \"KEY\"\naws_secret_access_key = 's/+#='\n",
        "export AWS_ACCESS_KEY_ID=KEY;\nexport AWS_SECRET_ACCESS_KEY=s/+#= # for backups\n",
        "\uFEFF[only]\r\naws_access_key_id=KEY\r\n#aws_access_key_id=X\r\naws_secret_access_key=s/+#=\r\n",
        "\u00a0aws_access_key_id = KEY\u00a0\naws_secret_access_key = 's/+#=\u200b'\n",
        OTHER + "[default]\naws_access_key_id = KEY\naws_secret_access_key = s/+#=\nregion = eu\n"
      })
  void ordinaryFilesAreUnderstood(String text) throws IOException {
    S3Credentials found = S3Credentials.find(file(text), null, Map.of());

    assertThat(found.accessKeyId() + " " + found.secretAccessKey()).isEqualTo("KEY s/+#=");
  }

  @Test
  void aNamedProfileOfTheUsualFileBeatsTheVariables() throws IOException {
    file(OTHER);
    Map<String, String> environment =
        Map.of("HOME", home.toString(), "AWS_ACCESS_KEY_ID", "E", "AWS_SECRET_ACCESS_KEY", "e");

    assertThat(S3Credentials.find(null, "other", environment).accessKeyId()).isEqualTo("X");
    assertThat(S3Credentials.find(null, null, environment).accessKeyId()).isEqualTo("E");
  }

  @Test
  void amongSeveralProfilesNoneIsGuessed() throws IOException {
    Path file = file(OTHER + OTHER.replace("other", "third"));

    assertThatThrownBy(() -> S3Credentials.find(file, null, Map.of()))
        .hasMessageContainingAll("other", "third", "--profile");
  }

  @Test
  void temporaryCredentialsAreRefused() throws IOException {
    Path file = file("aws_access_key_id=ASIA1\naws_secret_access_key=s\naws_session_token=t");

    assertThatThrownBy(() -> S3Credentials.find(file, null, Map.of()))
        .hasMessageContaining("temporary");
  }
}
