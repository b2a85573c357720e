package io.sandrift.deploy.demo;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.deploy.server.ServerProcess;
import io.sandrift.load.membership.Member;
import io.sandrift.server.node.Running;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;

/** A demo of one server. It runs in this process, with an embedded ZooKeeper. */
record SingleServerDemo(String version, DemoDirectory directory) implements ServerProcess.Greeting {

  private static final Duration ONLINE_TIMEOUT = Duration.ofSeconds(10);

  /** Runs until the process ends. */
  void run(NodeSettings settings, VolumeSpec wanted, PrintWriter out) {
    VolumeSpec spec =
        VolumeProperties.change(
            wanted,
            JsonNodeFactory.instance
                .objectNode()
                .put(CacheMode.FIELD, settings.get(ServerSettings.VOLUME_CACHE_MODE)));
    new ServerProcess(settings, version, out, this).run(running -> create(running, spec));
  }

  @Override
  public List<String> banner(Running running) {
    Member self = running.self();
    return List.of(
        Banner.headline(version, 1),
        Banner.server(self, ProcessHandle.current().pid()),
        Banner.line("ZooKeeper", running.zookeeper() + " (inside " + self.id() + ")"),
        Banner.line("dashboard", "http://" + self.admin() + "/"),
        Banner.line("data", directory.path()));
  }

  @Override
  public List<String> urls(Running running, Volume volume) {
    return running.self().portals().stream()
        .map(portal -> Banner.url(portal, volume.name()))
        .toList();
  }

  private static void create(Running running, VolumeSpec wanted) {
    Volume created = running.catalog().create(wanted).volume();
    if (!running.volumes().awaitOnline(created, ONLINE_TIMEOUT)) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "volume '" + wanted.name() + "' didn't come online; the messages above say why");
    }
  }
}
