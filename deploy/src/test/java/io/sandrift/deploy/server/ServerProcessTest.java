package io.sandrift.deploy.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.node.Running;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S1")
class ServerProcessTest {

  @Test
  void aServerThatHasJustStartedOutlivesAnOutageOfZooKeeper() throws Exception {
    VolumeCatalog unreachable =
        (VolumeCatalog)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {VolumeCatalog.class},
                (proxy, method, arguments) -> {
                  throw new UnavailableException("could not read the volumes");
                });
    StringWriter out = new StringWriter();
    ServerProcess process =
        new ServerProcess(
            new SettingsReader().conclude(), "test", new PrintWriter(out), new OneLine());

    process.banner(new Running(null, null, List::of, "", unreachable, null, null));

    assertThat(out.toString().lines()).containsExactly("ready");
  }

  private static final class OneLine implements ServerProcess.Greeting {
    @Override
    public List<String> banner(Running running) {
      return List.of("ready");
    }

    @Override
    public List<String> urls(Running running, Volume volume) {
      return List.of();
    }
  }
}
