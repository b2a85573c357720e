package io.sandrift.deploy.linux;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class LinuxSystemTest {
  @Test
  void aTimeoutNamesTheProgramAndNotItsWrapper() {
    assertThatThrownBy(
            () ->
                LinuxSystem.direct()
                    .runInNamespacesOf("iscsid", Duration.ofMillis(50), List.of("sleep", "60")))
        .hasMessageStartingWith("sleep has not finished");
  }
}
