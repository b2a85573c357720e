package io.sandrift.deploy.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MountsTest {

  private final Mounts mounts = new Mounts(new CutOffHost());

  @Test
  void aSessionWithoutADeviceIsMountedNowhere() {
    assertThat(mounts.isMounted(disk("sdb"))).isTrue();
    assertThat(mounts.isMounted(disk(""))).isFalse();
  }

  @Test
  void aFlushIsRefusedWhileCachedWritesWait() {
    assertThatThrownBy(() -> mounts.flush("/stage", disk("sdb"))).isInstanceOf(HostFailure.class);
  }

  @Test
  void aFlushLeavesOtherFileSystemsAlone() {
    mounts.flush("/stage", disk("sdc"));
    mounts.flush("/unmounted", disk("sdb"));
  }

  private static HostDisks.Disk disk(String device) {
    return new HostDisks.Disk("key", "initiator", "target", List.of(), device, false);
  }

  /** Has sdb mounted at /stage, and every sync waits too long. */
  private static final class CutOffHost implements Host {

    private static final Map<String, String> FILES =
        Map.of(
            "/proc/self/mountinfo",
            "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 8:16 / /stage rw - xfs /dev/sdb rw",
            "/sys/class/block/sdb/dev",
            "8:16");

    @Override
    public Result run(Duration limit, List<String> command) {
      if (command.get(0).equals("realpath")) {
        return new Result(0, command.get(command.size() - 1), "");
      }
      throw HostFailure.temporary(command.get(0) + " has not finished");
    }

    @Override
    public Result runInNamespacesOf(String daemon, Duration limit, List<String> command) {
      throw new UnsupportedOperationException("no daemon runs here");
    }

    @Override
    public Optional<String> read(String path) {
      return Optional.ofNullable(FILES.get(path));
    }

    @Override
    public List<String> list(String directory) {
      return List.of();
    }
  }
}
