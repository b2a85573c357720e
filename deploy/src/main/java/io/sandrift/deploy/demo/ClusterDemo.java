package io.sandrift.deploy.demo;

import io.sandrift.server.node.DemoFiles;
import io.sandrift.server.node.setup.LocalZooKeeper;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.store.file.SimulatedSlowDisk;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a demo with several servers: starts them, prints the banner, and plays the scripted
 * scenarios ({@link Scene}).
 */
final class ClusterDemo implements VolumeListener {

  private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofSeconds(5);

  /** The load average per processor at which a failure may be caused by an overloaded machine. */
  private static final int OVERLOAD = 4;

  /**
   * The options of the command.
   *
   * @param exits whether the demo ends after its scene
   * @param restartAfter the delay before a server that has exited is restarted
   */
  record DemoOptions(
      int servers,
      HostPort portal,
      HostPort admin,
      VolumeSpec volume,
      Optional<Scene> scene,
      boolean exits,
      Duration restartAfter) {}

  private final DemoOptions wishes;
  private final DemoDirectory directory;
  private final HostPort group;
  private final HostPort admin;
  private final DemoFiles files;
  private final Path marker;
  private final PrintWriter out;
  private final Narrator narrator;
  private final DemoCluster cluster;

  /** The volumes that have been printed. */
  private final Set<VolumeId> told = ConcurrentHashMap.newKeySet();

  private String startStep = "";
  private volatile @Nullable SlowDiskScene show;
  private volatile boolean isStopping;

  /**
   * Whether a signal ends the demo with exit code 0: the demo is ready, and no scene's result is
   * pending.
   */
  private volatile boolean mayStop;

  private ClusterDemo(
      DemoOptions wishes, DemoDirectory directory, HostPort group, HostPort admin, PrintWriter out)
      throws IOException, InterruptedException, SetupException {
    this.wishes = wishes;
    this.directory = directory;
    this.group = group;
    this.admin = admin;
    this.out = out;
    this.files = new DemoFiles(Files.createDirectories(directory.path().resolve("scene")));
    this.marker = SlowDiskScene.marker(directory);
    for (Path leftOver : List.of(marker, files.link(), files.requestedScene())) {
      Files.deleteIfExists(leftOver);
    }
    this.narrator = new Narrator(files.state(), this::tell);
    List<String> javaOptions =
        new ArrayList<>(
            List.of(files.javaOption(), "-D" + SimulatedSlowDisk.PROPERTY + "=" + marker));
    if (wishes.scene().equals(Optional.of(Scene.STORY))) {
      javaOptions.add(StoryScene.QUICK_START);
    }
    begin("Starting ZooKeeper");
    this.cluster =
        new DemoCluster(directory, LocalZooKeeper.start(directory.withZooKeeper()), javaOptions);
  }

  /** Runs until the process ends, or until the scene does if {@code --exit} was given. */
  static void run(String version, DemoDirectory directory, DemoOptions wishes, PrintWriter out)
      throws IOException, InterruptedException, SetupException {
    Ports.requireLoopback(wishes.admin());
    HostPort group = Ports.free(wishes.portal(), "--portal");
    try (AdminForwarder forwarder = new AdminForwarder(Ports.listen(wishes.admin(), "--admin"))) {
      ClusterDemo demo =
          new ClusterDemo(wishes, directory, group, wishes.admin().withPort(forwarder.port()), out);
      Runtime.getRuntime().addShutdownHook(new Thread(demo::stop, "stop"));
      demo.start(forwarder);
      demo.greet(version);
      demo.playScenes();
    }
  }

  private void start(AdminForwarder forwarder) throws IOException, InterruptedException {
    try {
      begin("Starting " + wishes.servers() + " servers");
      cluster.start(wishes.servers(), group, wishes.portal(), wishes.admin(), this::tell);
      forwarder.start(cluster::admins);
      begin("Preparing their disks");
      if (addDisks() && !cluster.catalog().list().isEmpty()) {
        awaitDrains();
      }
      begin("Preparing volume " + wishes.volume().name());
      prepareVolume();
    } catch (IOException e) {
      throw new IOException(
          "the step '%s' has failed: %s\n%s".formatted(startStep, e.getMessage(), advice()), e);
    }
    cluster.restartOnExit(wishes.restartAfter(), narrator::detail);
  }

  private void begin(String step) {
    startStep = step;
    tell(step + " ...");
  }

  /**
   * Adds two disks to each server, but only at its first start, so that a disk which the user has
   * removed stays removed. Returns whether it added any.
   */
  private boolean addDisks() throws IOException {
    boolean hasAdded = false;
    List<HostPort> admins = cluster.admins();
    for (int number = 1; number <= admins.size(); number++) {
      Path root = DemoDirectory.disksOf(directory.path(), number);
      if (Files.notExists(root)) {
        new AdminRequests(admins.get(number - 1))
            .useDisks(
                DemoDirectory.idOf(number),
                List.of(
                    Files.createDirectories(root.resolve("d1")),
                    Files.createDirectories(root.resolve("d2"))));
        hasAdded = true;
      }
    }
    return hasAdded;
  }

  /**
   * Waits until an older demo's data have moved to the new disks, because the user is about to kill
   * servers.
   */
  private void awaitDrains() throws IOException, InterruptedException {
    tell("Waiting for the data to move to new disks.");
    if (!Polling.within(DRAIN_TIMEOUT, new AdminRequests(admin)::hasEndedDrains)
        || !Polling.within(DemoCluster.REPLICAS_TIMEOUT, cluster::isSettled)) {
      tell("That hasn't ended. Look at 'sandrift cluster status' before you kill a server.");
    }
  }

  private void prepareVolume() throws IOException, InterruptedException {
    VolumeName name = wishes.volume().name();
    if (cluster.catalog().find(name).isEmpty()) {
      // Placement uses the reported capacities, and would put too little on the server whose disks
      // were added last.
      for (HostPort server : cluster.admins()) {
        Polling.within(
            ANNOUNCEMENT_TIMEOUT,
            () -> new AdminRequests(server).knowsEqualCapacities(cluster.admins().size()));
      }
      cluster.create(name, wishes.volume().live().sizeBytes(), Map.of());
    } else if (cluster.isReplicated(name)) {
      Polling.within(DemoCluster.REPLICAS_TIMEOUT, () -> cluster.isRedundant(name));
    }
  }

  private void greet(String version) throws IOException {
    List<String> lines = new ArrayList<>(List.of(Banner.headline(version, wishes.servers())));
    for (DemoServer server : cluster.servers()) {
      lines.add(cluster.line(server));
    }
    lines.add(
        Banner.line(
            "group",
            "portal " + group + ", admin API http://" + admin + "/v1 (whichever server is lost)"));
    lines.add(Banner.line("ZooKeeper", cluster.zookeeperAddress() + " (in this process)"));
    lines.add(Banner.line("dashboard", "http://" + admin + "/"));
    lines.add(Banner.line("data", directory.path()));
    for (Volume volume : cluster.catalog().list()) {
      told.add(volume.id());
      lines.add(line(volume));
    }
    if (wishes.scene().isEmpty()) {
      lines.addAll(invitation());
    }
    cluster.catalog().watch(this);
    mayStop = !wishes.exits();
    tell(String.join("\n", lines));
  }

  private List<String> invitation() throws IOException {
    return new DemoSuggestions(wishes, cluster, directory.path(), group, admin).lines();
  }

  private void playScenes() throws IOException, InterruptedException {
    Scene scene = wishes.scene().isPresent() ? wishes.scene().get() : awaitSceneRequest();
    while (true) {
      boolean hasPassed = play(scene);
      if (wishes.exits()) {
        mayStop = hasPassed;
        if (hasPassed) {
          return;
        }
        throw new IOException("the scene '" + scene.word + "' has failed; its last step says why");
      }
      if (scene == Scene.SLOW_DISK) {
        // The disk stays slow for the user to look at, which would spoil another scene.
        tell("\nThe disk stays slow. Ctrl-C ends the demo.");
        new CountDownLatch(1).await();
      }
      tell(String.join("\n", invitation()));
      scene = awaitSceneRequest();
    }
  }

  /** Offers the scenes on the dashboard, and waits for a button. */
  private Scene awaitSceneRequest() throws IOException, InterruptedException {
    Files.deleteIfExists(files.requestedScene());
    narrator.offer(List.of(Scene.values()));
    Polling.within(Duration.ofNanos(Long.MAX_VALUE), () -> Files.exists(files.requestedScene()));
    String word = Files.readString(files.requestedScene());
    return Stream.of(Scene.values()).filter(each -> each.word.equals(word)).findAny().orElseThrow();
  }

  /** Returns whether all its steps have succeeded. */
  private boolean play(Scene scene) throws IOException, InterruptedException {
    try {
      switch (scene) {
        case STORY ->
            new StoryScene(cluster, new AdminRequests(admin), narrator, files.link()).play(group);
        case SLOW_DISK -> {
          SlowDiskScene started = new SlowDiskScene(marker, new AdminRequests(admin), narrator);
          show = started;
          started.play(cluster, group);
        }
      }
      narrator.end(true);
      return true;
    } catch (IOException e) {
      Optional.ofNullable(show).ifPresent(SlowDiskScene::close);
      narrator.say("This step has FAILED: %s.\n%s.", String.valueOf(e.getMessage()), advice());
      narrator.end(false);
      return false;
    }
  }

  /** Ends a message about a failure. */
  private String advice() {
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    int processors = Runtime.getRuntime().availableProcessors();
    String logs = "The servers' logs are " + directory.logs();
    return load < OVERLOAD * processors
        ? logs
        : "This machine has a load of %.0f on %d processors; try again when it is quieter. %s"
            .formatted(load, processors, logs);
  }

  private String line(Volume volume) {
    return Banner.line(
        "volume",
        volume.name()
            + " ("
            + new ByteSize(volume.sizeBytes())
            + ")  "
            + Banner.url(group.toString(), volume.name()));
  }

  @Override
  public void added(Volume volume) {
    boolean isOfScene =
        StoryScene.uses(volume.name()) || volume.name().equals(SlowDiskScene.VOLUME);
    if (told.add(volume.id()) && !isOfScene) {
      tell(line(volume));
    }
  }

  @Override
  public void changed(Volume before, Volume now) {}

  @Override
  public void removed(Volume volume) {
    told.remove(volume.id());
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
    Optional.ofNullable(show).ifPresent(SlowDiskScene::close);
    cluster.close();
    if (mayStop) {
      Runtime.getRuntime().halt(ExitCode.OK);
    }
  }
}
