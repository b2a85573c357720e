package io.sandrift.server.iscsi.portal.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("S7")
@Timeout(60)
class HookedAddressTest {

  private static final Duration AMPLE = Duration.ofSeconds(30);

  @TempDir Path directory;

  @Test
  void theHookIsToldWhatToDoWithWhichAddress() throws IOException {
    HookedAddress address = hooked("echo \"$1 $2\" >>\"$0.calls\"", AMPLE);
    address.take();
    address.keep();
    address.release();
    assertThat(directory.resolve("hook.calls"))
        .hasContent("take 2001:db8::100\nrelease 2001:db8::100");
  }

  @Test
  void aHookThatFailsIsNamedWithItsExitCode() throws IOException {
    assertThatThrownBy(hooked("exit 3", AMPLE)::take)
        .hasMessageEndingWith("hook take 2001:db8::100' ended with exit code 3");
  }

  @Test
  void aHookThatHangsHasFailed() throws IOException {
    assertThatThrownBy(hooked("exec sleep 100", Duration.ofMillis(50))::take)
        .hasMessageContaining("did not end within 50 ms");
  }

  private HookedAddress hooked(String script, Duration limit) throws IOException {
    Path hook = Files.writeString(directory.resolve("hook"), "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwx------"));
    return new HookedAddress(hook, InetAddress.getByName("2001:db8::100"), limit);
  }
}
