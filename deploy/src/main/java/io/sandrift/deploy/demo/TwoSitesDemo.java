package io.sandrift.deploy.demo;

import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.server.node.DemoFiles;
import io.sandrift.server.settings.HostPort;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/**
 * Runs {@code sandrift demo --two-sites}: starts two clusters of one server each, plays {@link
 * TwoSitesScene}, and stops them. The scene needs new clusters, so each run erases the data of the
 * one before.
 */
final class TwoSitesDemo {

  /** The subdirectory that keeps these clusters apart from the usual demo's. */
  private static final String DIRECTORY = "two-sites";

  private static final List<String> NAMES = List.of("east", "west");
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(12);

  private final DemoDirectory directory;
  private final DemoFiles files;
  private final PrintWriter out;
  private final Narrator narrator;
  private final List<DemoSite> sites = new CopyOnWriteArrayList<>();
  private volatile boolean isStopping;

  /** Whether a signal ends the demo with exit code 0: no result of the scene is pending. */
  private volatile boolean mayStop;

  private TwoSitesDemo(DemoDirectory directory, PrintWriter out) throws IOException {
    this.directory = directory;
    this.out = out;
    this.files = new DemoFiles(Files.createDirectories(directory.path().resolve("scene")));
    this.narrator = new Narrator(files.state(), this::tell);
  }

  /**
   * Runs until the process ends, or until the scene does if the options say so. Their addresses are
   * east's; west has the next ports.
   */
  static void run(String version, Path parent, ClusterDemo.DemoOptions options, PrintWriter out)
      throws IOException, InterruptedException {
    Ports.requireLoopback(options.admin());
    try (DemoDirectory directory = DemoDirectory.open(parent.resolve(DIRECTORY), NAMES.size())) {
      TwoSitesDemo demo = new TwoSitesDemo(directory, out);
      Runtime.getRuntime().addShutdownHook(new Thread(demo::stop, "stop"));
      demo.start(options.portal(), options.admin());
      demo.mayStop = !options.exits();
      demo.greet(version);
      boolean hasPassed = demo.play();
      if (!options.exits()) {
        demo.offerDrill(options.restartAfter());
        new CountDownLatch(1).await();
      }
      if (!hasPassed) {
        throw new IOException("the scene 'two-sites' has failed; its last step says why");
      }
    }
  }

  private void start(HostPort firstPortal, HostPort firstAdmin)
      throws IOException, InterruptedException {
    tell("Starting two clusters ...");
    for (int number = 1; number <= NAMES.size(); number++) {
      // East must return at the same addresses, so port 0 is resolved here.
      HostPort portal = Ports.free(Ports.after(firstPortal, number - 1), "--portal");
      HostPort admin = Ports.free(Ports.after(firstAdmin, number - 1), "--admin");
      directory.erase(number);
      List<String> flags = new ArrayList<>(List.of("--server-id", DemoDirectory.idOf(number)));
      flags.addAll(
          List.of("--data-dir", DemoDirectory.dataOf(directory.path(), number).toString()));
      flags.addAll(List.of("--portals", portal.toString(), "--access-open"));
      flags.addAll(List.of("--admin-address", admin.toString(), "--admin-require-token=false"));
      DemoServer server =
          DemoServer.start(
              directory, number, List.of(files.javaOption(), StoryScene.QUICK_START), flags);
      sites.add(new DemoSite(NAMES.get(number - 1), server, portal, admin, narrator));
    }
    for (DemoSite site : sites) {
      site.awaitReady();
    }
  }

  private void greet(String version) {
    tell("Sandrift " + version + ": two sites are ready, each a cluster of one server");
    sites.forEach(site -> tell(site.line()));
    tell(Banner.line("data", directory.path()));
  }

  /** Says how the user can play a disaster, and from now on restarts a site that is killed. */
  private void offerDrill(Duration restartAfter) {
    DemoSite east = sites.get(0);
    DemoSite west = sites.get(1);
    tell("\nThe sites keep running:");
    sites.forEach(site -> tell(site.line()));
    tell(
        """

        For a drill of your own, kill east, and let west take over:
          kill -9 %d
          sandrift mirror status --admin %s
          sandrift mirror promote shop --force --admin %2$s
        A killed site is started again after %d s (--restart-after). Then make east the standby:
          sandrift mirror demote shop --admin %s
        Ctrl-C ends the demo."""
            .formatted(
                east.server().process().pid(),
                west.admin(),
                restartAfter.toSeconds(),
                east.admin()));
    ServerRestarts restarts = new ServerRestarts(restartAfter, () -> isStopping, this::tell);
    for (DemoSite site : sites) {
      restarts.watch(
          site.name(),
          site.server(),
          () -> {
            site.awaitReady();
            return site.line();
          });
    }
  }

  /** Returns whether all steps have succeeded. */
  private boolean play() throws IOException, InterruptedException {
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      new TwoSitesScene(sites.get(0), sites.get(1), narrator, initiator).play();
      narrator.end(true);
      return true;
    } catch (IOException e) {
      narrator.say(
          "This step has FAILED: %s.\nThe servers' logs are %s.",
          String.valueOf(e.getMessage()), directory.logs());
      narrator.end(false);
      return false;
    }
  }

  private void tell(String lines) {
    if (!isStopping) {
      out.println(lines);
      out.flush();
    }
  }

  /** Runs as the JVM's shutdown hook. */
  private void stop() {
    isStopping = true;
    CompletableFuture.allOf(
            sites.stream()
                .map(site -> site.server().stop(STOP_TIMEOUT))
                .toArray(CompletableFuture[]::new))
        .join();
    if (mayStop) {
      Runtime.getRuntime().halt(ExitCode.OK);
    }
  }
}
