package io.sandrift.acceptance.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Tool;
import io.sandrift.load.Program;
import io.sandrift.load.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the checks of the Proxmox VE plugin, which is written in Perl. */
@Tag("long")
class ProxmoxPluginIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  @TempDir Path directory;

  @Test
  void thePluginPassesItsTestsAgainstARealServer() throws Exception {
    prove("proxmox/t");
  }

  @Test
  void aFullClusterIsReadableAndRecoversWhenADiskIsRemoved() throws Exception {
    prove("proxmox/t/small", "--store-capacity", "20MiB");
  }

  private void prove(String tests, String... settings) throws Exception {
    Program.PERL.require();
    Program.QEMU.require();
    Program.LIBISCSI.require();
    try (RunningCluster cluster = RunningCluster.start(1, directory, settings)) {
      // The plugin waits 10 s for this answer, and a busy machine may need longer for the first.
      cluster.get(cluster.server(1), "/v1/quota");

      Tool.run(
              TIMEOUT,
              "env",
              "SANDRIFT_ADMIN=http://" + cluster.server(1).admin(),
              "SANDRIFT_TOKEN=" + newToken(cluster, "pve"),
              "SANDRIFT_OTHER_TOKEN=" + newToken(cluster, "other"),
              "prove",
              "-j3",
              "-Iproxmox",
              "-Iproxmox/t/lib",
              tests)
          .expectSuccess();
    }
  }

  private static String newToken(RunningCluster cluster, String user) throws Exception {
    String command =
        "user create %1$s --role admin --prefix %1$s- --quota 1GiB -o json".formatted(user);
    return Json.MAPPER.readTree(cluster.sandrift(command.split(" "))).path("token").asText();
  }

  @Test
  void perlcriticFindsNothing() throws Exception {
    Program.PERLCRITIC.require();
    Tool.run(TIMEOUT, "perlcritic", "--profile", "proxmox/.perlcriticrc", "proxmox")
        .expectSuccess();
  }

  @Test
  void aServerOnANodeStopsAfterTheGuests() throws Exception {
    assertThat(Files.readAllLines(Path.of("src/dist/systemd/sandrift-server.service")))
        .contains("Before=pve-guests.service pve-ha-lrm.service");
  }

  @Test
  void aNodeWaitsForOtherNodesGuestsBetweenItsOwnGuestsAndItsServer() throws Exception {
    assertThat(Files.readString(Path.of("src/dist/systemd/sandrift-server.service")))
        .containsPattern("(?m)^Wants=.* sandrift-shutdown.service");
    assertThat(Files.readString(Path.of("src/dist/systemd/sandrift-shutdown.service")))
        .containsPattern("(?m)^After=.* sandrift-server.service")
        .contains("Before=pve-guests.service", "ExecStop=sandrift server await-shutdown");
  }

  @Test
  void thePackageHoldsEveryModuleAndNeedsNoJava() throws Exception {
    Program.DPKG.require();
    Tool.run(TIMEOUT, "proxmox/build-package", directory.toString()).expectSuccess();
    Path sources = Path.of("proxmox");
    try (Stream<Path> built = Files.list(directory);
        Stream<Path> files = Files.walk(sources.resolve("PVE"))) {
      String deb = built.findAny().orElseThrow().toString();
      List<String> modules =
          files.map(file -> "./usr/share/perl5/" + sources.relativize(file)).toList();

      assertThat(Tool.run(TIMEOUT, "dpkg-deb", "--contents", deb).output())
          .contains(modules)
          .contains("udev/rules.d/61-sandrift-proxmox.rules")
          .containsPattern("-rwxr-xr-x .*/udev/sandrift-guest-disk");
      assertThat(Tool.run(TIMEOUT, "dpkg-deb", "--field", deb, "Depends").output())
          .contains("libpve-storage-perl")
          .doesNotContain("java");
    }
  }
}
