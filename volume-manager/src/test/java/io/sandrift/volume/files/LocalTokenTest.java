package io.sandrift.volume.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("security")
class LocalTokenTest {
  private static final InetSocketAddress SERVER = new InetSocketAddress("127.0.0.1", 8480);

  private LocalToken token;

  @BeforeEach
  void write(@TempDir Path directory) throws Exception {
    token = LocalToken.in(Files.createDirectory(directory.resolve("a b+c%")));
    token.write("secret", SERVER);
  }

  @Test
  void theTokenIsReadForItsServer() {
    assertThat(LocalToken.read(token.header(), SERVER)).contains("secret");
  }

  @Test
  void anotherAddressThatNamesTheFileGetsNothing() {
    assertThat(LocalToken.read(token.header(), new InetSocketAddress("127.0.0.1", 848))).isEmpty();
    assertThat(LocalToken.read(token.header(), new InetSocketAddress("127.0.0.2", 8480))).isEmpty();
  }

  @Test
  void aFileWithOtherContentsIsNotSent() throws Exception {
    Files.writeString(token.file(), "a password\n");

    assertThat(LocalToken.read(token.header(), SERVER)).isEmpty();
  }
}
