package io.sandrift.acceptance.platforms;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.load.Program;
import io.sandrift.load.json.Json;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's procedures for guests of Proxmox VE against two paired servers. The checks are
 * in Perl, like the plugin and the stand-ins for Proxmox.
 */
@Tag("long")
@Tag("D8")
class ProxmoxFailoverIT {

  @Test
  void guestsAreTestedAndFailedOverAsTheManualSays(@TempDir Path eastFiles, @TempDir Path westFiles)
      throws Exception {
    Program.PERL.require();
    Program.QEMU.require();
    Program.LIBISCSI.require();
    Program.RSYNC.require();
    Program.JQ.require();
    try (RunningCluster east = RunningCluster.start(1, eastFiles);
        RunningCluster west = RunningCluster.start(1, westFiles)) {
      PlatformsPage.pair(east, west);

      Tool.run(
              Duration.ofMinutes(10),
              "env",
              "EAST_ADMIN=http://" + east.liveAdmin(),
              "WEST_ADMIN=http://" + west.liveAdmin(),
              "EAST_TOKEN=" + newToken(east),
              "WEST_TOKEN=" + newToken(west),
              "SANDRIFT_PROGRAM='" + String.join("' '", Sandrift.command()) + "'",
              "prove",
              "-v",
              "-Iproxmox",
              "-Iproxmox/t/lib",
              "proxmox/t/sites")
          .expectSuccess();
    }
  }

  private static String newToken(RunningCluster site) throws Exception {
    // The plugin waits 10 s for this answer, and a busy machine may need longer for the first.
    site.get(site.server(1), "/v1/quota");
    String user = site.sandrift("user create pve --role admin --prefix pve- -o json".split(" "));
    return Json.MAPPER.readTree(user).path("token").asText();
  }
}
