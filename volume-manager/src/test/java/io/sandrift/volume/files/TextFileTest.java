package io.sandrift.volume.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

  private static final String MARK = "\ufeff";

  @TempDir Path directory;

  @Test
  void aByteOrderMarkIsNoPartOfTheText() throws Exception {
    assertThat(TextFile.read(file(MARK + "büro: 1\n"))).isEqualTo("büro: 1\n");
  }

  @Test
  void anExactReadKeepsTheByteOrderMark() throws Exception {
    assertThat(TextFile.exact(file(MARK + "secret"))).isEqualTo(MARK + "secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void utf16WithAByteOrderMarkIsRead(String charset) throws Exception {
    assertThat(TextFile.read(file((MARK + "büro: 1\n").getBytes(charset)))).isEqualTo("büro: 1\n");
  }

  @Test
  void anotherEncodingIsRefused() throws Exception {
    Path file = file("data-dir: /srv/büro\n".getBytes(ISO_8859_1));
    assertThatThrownBy(() -> TextFile.read(file))
        .hasMessageContainingAll(file.toString(), "save it as UTF-8");
  }

  @Test
  void aSecretInUtf16WithoutAMarkIsRefused() throws Exception {
    Path file = secret(new String("a-secret\n".getBytes(UTF_16LE), UTF_8));
    assertThatThrownBy(() -> SecretFile.token(file))
        .hasMessageContainingAll("control character", "UTF-8");
  }

  @Test
  void onlyASecretThatIsInUseMayHaveATab() throws Exception {
    Path file = secret("a\tsecret\n");
    assertThat(SecretFile.token(file)).isEqualTo("a\tsecret");
    assertThatThrownBy(() -> SecretFile.newSecret(file)).hasMessageContaining("control character");
  }

  @Test
  void aFileThatIsTooLongIsNotRead() throws Exception {
    Path file = file(new byte[(1 << 20) + 1]);
    assertThatThrownBy(() -> TextFile.read(file)).hasMessageContaining("larger than 1MiB");
  }

  @Test
  void aMissingDirectoryIsTheCauseRatherThanTheFileInIt() {
    assertThatThrownBy(() -> TextFile.read(directory.resolve("none/a")))
        .hasMessage("there is no directory " + directory.resolve("none"));
    assertThatThrownBy(() -> TextFile.read(directory.resolve("a")))
        .hasMessage("there is no file " + directory.resolve("a"));
    assertThatThrownBy(() -> TextFile.read(directory)).hasMessageContaining("is a directory");
  }

  @Test
  void aHyphenIsStandardInput() throws Exception {
    InputStream usual = System.in;
    try {
      System.setIn(new ByteArrayInputStream("typed-secret\r\n".getBytes(UTF_8)));
      assertThat(SecretFile.newSecret(Path.of("-"))).isEqualTo("typed-secret");
    } finally {
      System.setIn(usual);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a b c", "a b c\n", "a b c\r\n", "\ufeffa b c\r\nmore\r\n"})
  void aSecretIsTheFirstLineWithoutWhatEditorsAdd(String content) throws Exception {
    assertThat(SecretFile.line(secret(content))).isEqualTo("a b c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a-secret \n", "\ta-secret\n", "a-secret\u00a0\n", "a-secret\u200b\n"})
  void aNewSecretMayNotBeginOrEndWithAnInvisibleCharacter(String content) throws Exception {
    Path file = secret(content);
    assertThatThrownBy(() -> SecretFile.newSecret(file))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file.toString())
        .hasMessageContaining("white space")
        .hasMessageNotContaining("a-secret");
  }

  @Test
  void aTokenHasNoWhiteSpaceAroundIt() throws Exception {
    assertThat(SecretFile.token(secret(" token \r\n"))).isEqualTo("token");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", " \r\nsecret\r\n"})
  void anEmptyFirstLineIsNoSecret(String content) throws Exception {
    Path file = secret(content);
    assertThatThrownBy(() -> SecretFile.line(file)).hasMessageContaining("first line");
  }

  @Test
  void aSecretThatOthersCanReadIsRefused() throws Exception {
    Path file = secret("a-secret\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertThatThrownBy(() -> SecretFile.line(file)).hasMessageContaining("chmod 600 " + file);
  }

  private Path secret(String content) throws IOException {
    return Files.setPosixFilePermissions(
        file(content), PosixFilePermissions.fromString("rw-------"));
  }

  private Path file(String content) throws IOException {
    return file(content.getBytes(UTF_8));
  }

  private Path file(byte[] content) throws IOException {
    return Files.write(directory.resolve("file"), content);
  }
}
