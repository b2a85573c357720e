package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.load.Ports;
import io.sandrift.load.ensemble.TestZooKeeper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.curator.test.TestingServer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Servers as processes of their own, {@code server-1} and on, around a ZooKeeper inside the test.
 * Each can be killed, paused, and started again on its data and its ports. Closing it ends all.
 */
public final class RunningCluster implements AutoCloseable {

  private static final Duration READY_WITHIN = Duration.ofSeconds(90);
  private static final Pattern PORTALS = Pattern.compile("^  portals +([0-9.]+:\\d+)");
  private static final Pattern PEER = Pattern.compile("^  peers +([0-9.]+:\\d+)");
  private static final Pattern ADMIN = Pattern.compile("^  admin API +https?://([0-9.]+:\\d+)");

  /** One server, across all its restarts. */
  public static final class Server {

    private final String id;
    private final List<String> java;
    private final List<String> arguments;
    private final @Nullable InSyncSets sets;
    private List<String> classes = ClassArchive.options();
    private final List<String> output = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private Process process;
    private String portal = Ports.nextAddress();
    private String peer = Ports.nextAddress();
    private String admin = Ports.nextAddress();
    private boolean isReady;

    private Server(
        String id, List<String> java, List<String> arguments, @Nullable InSyncSets sets) {
      this.sets = sets;
      this.id = id;
      this.java = java;
      this.arguments = arguments;
    }

    public String id() {
      return id;
    }

    /** HOST:PORT where initiators log in; the same after a restart. */
    public String portal() {
      return portal;
    }

    /** HOST:PORT where the other servers reach this server. */
    public String peer() {
      return peer;
    }

    /** HOST:PORT of the admin API. */
    public String admin() {
      return admin;
    }

    /** {@code iscsi://...} of a volume by way of this server. */
    public String url(String volume) {
      return "iscsi://" + portal + "/iqn.2026-11.io.sandrift:" + volume + "/0";
    }

    /** Sets an environment variable for the server's future processes. */
    public void setVariable(String name, String value) {
      environment.put(name, value);
    }

    public long pid() {
      return process.pid();
    }

    public boolean isAlive() {
      return process.isAlive();
    }

    public String output() {
      synchronized (output) {
        return String.join("\n", output);
      }
    }

    /** Ends the process at once, as {@code kill -9} does. */
    public void kill() throws InterruptedException {
      process.destroyForcibly();
      if (!process.waitFor(30, TimeUnit.SECONDS)) {
        throw new AssertionError("process " + process.pid() + " survived SIGKILL");
      }
    }

    /**
     * Stops the server with SIGTERM, and returns its exit code once the others keep serving without
     * it.
     */
    public int stop() throws InterruptedException {
      int exitCode = terminate();
      if (sets != null) {
        sets.awaitGone(id);
      }
      return exitCode;
    }

    /**
     * As {@link #stop}, without waiting for the others: the sets of closed volumes keep a server.
     */
    public int terminate() throws InterruptedException {
      // Use the process handle, which leaves the output open for the last lines.
      process.toHandle().destroy();
      if (!process.waitFor(120, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new AssertionError(id + " did not stop within 120 s:\n" + output());
      }
      return process.exitValue();
    }

    /** SIGSTOP. */
    public void pause() throws Exception {
      signal("STOP");
      Awaitility.await(id + " stops")
          .pollInterval(Duration.ofMillis(2))
          .atMost(READY_WITHIN)
          .ignoreExceptions()
          .until(this::isStopped);
    }

    /** On a busy machine, threads run on for a while after the signal was sent. */
    private boolean isStopped() throws IOException {
      Path tasks = Path.of("/proc", Long.toString(pid()), "task");
      if (!Files.isDirectory(tasks)) {
        return true;
      }
      try (Stream<Path> threads = Files.list(tasks)) {
        for (Path thread : threads.toList()) {
          if (!Files.readString(thread.resolve("stat")).contains(") T ")) {
            return false;
          }
        }
      }
      return true;
    }

    /** SIGCONT. */
    public void resume() throws Exception {
      signal("CONT");
    }

    private void signal(String name) throws Exception {
      Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).start();
      if (!kill.waitFor(20, TimeUnit.SECONDS) || kill.exitValue() != 0) {
        throw new AssertionError("kill -" + name + " " + pid() + " failed");
      }
    }

    private void launch() throws IOException {
      isReady = false;
      List<String> whole = new ArrayList<>(java);
      whole.addAll(classes);
      whole.addAll(arguments);
      if (!arguments.contains("--portals")) {
        whole.addAll(List.of("--portals", portal));
      }
      whole.addAll(List.of("--peer-address", peer, "--admin-address", admin));
      ProcessBuilder builder = new ProcessBuilder(whole).redirectErrorStream(true);
      // New volumes are open to all initiators; tests of access lists override this with a
      // flag.
      builder.environment().put("SANDRIFT_ACCESS_OPEN", "true");
      builder.environment().put("SANDRIFT_ADMIN_REQUIRE_TOKEN", "false");
      builder.environment().putAll(environment);
      process = builder.start();
      Process started = process;
      Thread reader = new Thread(() -> read(started), id + "-output");
      reader.setDaemon(true);
      reader.start();
    }

    private void read(Process started) {
      try (BufferedReader in =
          new BufferedReader(
              new InputStreamReader(started.getInputStream(), StandardCharsets.UTF_8))) {
        for (String line = in.readLine(); line != null; line = in.readLine()) {
          ServerLogTail.add(id + "[" + started.pid() + "]", line);
          synchronized (output) {
            output.add(line);
            match(line);
            output.notifyAll();
          }
        }
      } catch (IOException e) {
        synchronized (output) {
          output.add("output ended: " + e.getMessage());
        }
      }
      synchronized (output) {
        output.notifyAll();
      }
    }

    private void match(String line) {
      Matcher matcher = PORTALS.matcher(line);
      if (matcher.find()) {
        portal = matcher.group(1);
      }
      matcher = PEER.matcher(line);
      if (matcher.find()) {
        peer = matcher.group(1);
      }
      matcher = ADMIN.matcher(line);
      if (matcher.find()) {
        admin = matcher.group(1);
      }
      if (line.startsWith("  data ")) {
        isReady = true;
      }
    }

    private void awaitReady() throws InterruptedException {
      long deadline = System.nanoTime() + READY_WITHIN.toNanos();
      synchronized (output) {
        while (!isReady) {
          long left = deadline - System.nanoTime();
          if (left <= 0 || !process.isAlive()) {
            throw new AssertionError(id + " was not ready:\n" + String.join("\n", output));
          }
          TimeUnit.NANOSECONDS.timedWait(output, Math.min(left, 200_000_000L));
        }
      }
    }

    /**
     * As {@link #restart}, with another version.
     *
     * @param other options of {@code java} that give it the class path
     */
    public void restartFrom(List<String> other) throws Exception {
      classes = other;
      restart();
    }

    /** Starts the server again, after it was killed or stopped, and waits until it is ready. */
    public void restart() throws Exception {
      if (process != null && process.isAlive()) {
        throw new IllegalStateException(id + " still runs");
      }
      if (sets != null) {
        sets.noteEnd(id);
      }
      launch();
      awaitReady();
    }
  }

  /** Null if the servers use an external ZooKeeper. */
  private final @Nullable TestingServer zookeeper;

  private final @Nullable InSyncSets sets;

  private final Map<String, Server> servers = new LinkedHashMap<>();
  private final Map<String, CuttableProxy> proxies = new LinkedHashMap<>();

  /**
   * The proxy through which the other servers reach each server, if links between servers can be
   * cut.
   */
  private final Map<String, CuttableProxy> peerProxies = new LinkedHashMap<>();

  private final HttpClient http = HttpClient.newHttpClient();
  private final Path directory;
  private final List<String> jvm;
  private final List<String> settings;

  private RunningCluster(
      @Nullable TestingServer zookeeper, Path directory, List<String> jvm, List<String> settings) {
    this.zookeeper = zookeeper;
    this.sets = zookeeper == null ? null : new InSyncSets(zookeeper.getConnectString());
    this.directory = directory;
    this.jvm = jvm;
    this.settings = settings;
  }

  /**
   * Starts servers, all at once.
   *
   * @param settings flags of {@code sandrift server} for all of them
   */
  public static RunningCluster start(int count, Path directory, String... settings)
      throws Exception {
    return startWith(List.of(), count, directory, settings);
  }

  /**
   * As {@link #start}.
   *
   * @param jvm more flags of Java itself; they override the usual flags
   */
  public static RunningCluster startWith(
      List<String> jvm, int count, Path directory, String... settings) throws Exception {
    RunningCluster cluster =
        new RunningCluster(TestZooKeeper.start(), directory, jvm, List.of(settings));
    return cluster.launch(count);
  }

  private RunningCluster launch(int count) throws Exception {
    try {
      for (int i = 1; i <= count; i++) {
        launch("server-" + i);
      }
      awaitReady();
      return this;
    } catch (Exception | Error e) {
      close();
      throw e;
    }
  }

  /**
   * As {@link #start}, with an external ZooKeeper.
   *
   * @param settings give that ZooKeeper's address
   */
  public static RunningCluster startElsewhere(int count, Path directory, String... settings)
      throws Exception {
    RunningCluster cluster = new RunningCluster(null, directory, List.of(), List.of(settings));
    return cluster.launch(count);
  }

  /**
   * As {@link #start}, but each server can be cut off from ZooKeeper, {@link #wayToZooKeeper}, and
   * from each other one, {@link #cutLink}.
   */
  public static RunningCluster startCuttable(int count, Path directory, String... settings)
      throws Exception {
    return startCuttable(List.of(), id -> Map.of(), count, directory, settings);
  }

  /**
   * Starts a cuttable cluster with further options.
   *
   * @param jvm more flags of Java itself
   * @param environment more variables for the server with that id
   */
  public static RunningCluster startCuttable(
      List<String> jvm,
      Function<String, Map<String, String>> environment,
      int count,
      Path directory,
      String... settings)
      throws Exception {
    RunningCluster cluster =
        new RunningCluster(TestZooKeeper.start(), directory, jvm, List.of(settings));
    try {
      for (int i = 1; i <= count; i++) {
        CuttableProxy peers = new CuttableProxy(0);
        cluster.proxies.put("server-" + i, new CuttableProxy(cluster.zookeeper().getPort()));
        cluster.peerProxies.put("server-" + i, peers);
        Server server =
            cluster.prepare(
                "server-" + i, "--peer-advertised-address", "127.0.0.1:" + peers.port());
        server.environment.putAll(environment.apply(server.id()));
        server.launch();
      }
      cluster.awaitReady();
      for (Server server : cluster.servers()) {
        int port = Integer.parseInt(server.peer().replaceFirst(".*:", ""));
        cluster.peerProxies.get(server.id()).leadTo(port);
      }
      return cluster;
    } catch (Exception | Error e) {
      cluster.close();
      throw e;
    }
  }

  /** Creates a cluster without servers; {@link #launch} starts them. */
  public static RunningCluster empty(Path directory, String... settings) throws Exception {
    return new RunningCluster(TestZooKeeper.start(), directory, List.of(), List.of(settings));
  }

  /** Starts one more server, and doesn't wait for it: {@link #awaitReady} does. */
  public void launch(String id, String... more) throws IOException {
    prepare(id, more).launch();
  }

  /** Adds a server that doesn't run yet, so that it can get its variables first. */
  public Server addStopped(String id) {
    return prepare(id);
  }

  /** Kills all servers at the same moment. */
  public void killAll() throws InterruptedException {
    servers().forEach(server -> server.process.destroyForcibly());
    for (Server server : servers()) {
      server.kill();
    }
  }

  /** Starts all again after {@link #killAll}, and waits until they are ready. */
  public void restartAll() throws Exception {
    if (sets != null) {
      for (Server server : servers()) {
        sets.noteEnd(server.id());
      }
    }
    launchAll();
    awaitReady();
  }

  /** The same without waiting, for servers that won't become ready. */
  public void launchAll() throws IOException {
    for (Server server : servers()) {
      server.launch();
    }
  }

  /** Starts again the servers that don't run, one after the other. */
  public void restartStopped() throws Exception {
    for (Server server : servers()) {
      if (!server.isAlive()) {
        server.restart();
      }
    }
  }

  /** Writes what each server has printed, in all its processes, to a file of its name. */
  public void saveLogs(Path to) throws IOException {
    Files.createDirectories(to);
    for (Server server : servers()) {
      Files.writeString(to.resolve(server.id() + ".log"), server.output() + "\n");
    }
  }

  /** The data directory of a server. */
  public Path dataOf(Server server) {
    return directory.resolve(server.id());
  }

  /** Waits until all launched servers are ready. */
  public void awaitReady() throws InterruptedException {
    for (Server server : servers()) {
      server.awaitReady();
    }
  }

  /** Returns the proxy through which server {@code number}, from 1, reaches ZooKeeper. */
  public CuttableProxy wayToZooKeeper(int number) {
    return proxies.get("server-" + number);
  }

  /** Cuts the connections between two servers, numbered from 1, until {@link #repairLink}. */
  public void cutLink(int one, int other) {
    peerProxies.get("server-" + one).cut("server-" + other);
    peerProxies.get("server-" + other).cut("server-" + one);
  }

  /** As {@link #cutLink}, but neither server is notified: see {@link CuttableProxy#stall}. */
  public void stallLink(int one, int other) {
    peerProxies.get("server-" + one).stall("server-" + other);
    peerProxies.get("server-" + other).stall("server-" + one);
  }

  /** Delays the traffic between servers. */
  public void delayLinks(Duration time) {
    peerProxies.values().forEach(proxy -> proxy.delay(time));
  }

  public void repairLink(int one, int other) {
    peerProxies.get("server-" + one).repair();
    peerProxies.get("server-" + other).repair();
  }

  /** Adds a server. */
  public Server join(String id, String... more) throws Exception {
    Server server = prepare(id, more);
    server.launch();
    server.awaitReady();
    return server;
  }

  /**
   * Adds a server of another version.
   *
   * @param classes options of {@code java} that give it the class path
   */
  public Server joinFrom(List<String> classes, String id) throws Exception {
    Server server = prepare(id);
    server.restartFrom(classes);
    return server;
  }

  private Server prepare(String id, String... more) {
    List<String> command = new ArrayList<>();
    command.add(ClassArchive.JAVA);
    command.addAll(
        List.of(
            "-Xmx384m",
            "-XX:MaxDirectMemorySize=384m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Djava.net.preferIPv4Stack=true",
            LoadSensorOptions.CALM));
    command.addAll(jvm);
    List<String> arguments = new ArrayList<>();
    arguments.addAll(
        List.of(
            "io.sandrift.deploy.Sandrift",
            "server",
            "--server-id",
            id,
            "--data-dir",
            directory.resolve(id).toString()));
    if (zookeeper != null) {
      arguments.addAll(
          List.of(
              "--zookeeper-connect",
              proxies.containsKey(id)
                  ? "127.0.0.1:" + proxies.get(id).port()
                  : zookeeper.getConnectString()));
    }
    arguments.addAll(settings);
    arguments.addAll(List.of(more));
    Server server = new Server(id, command, arguments, sets);
    servers.put(id, server);
    return server;
  }

  public List<Server> servers() {
    return List.copyOf(servers.values());
  }

  /** Server {@code number}, from 1. */
  public Server server(int number) {
    return servers.get("server-" + number);
  }

  /** The cluster's ZooKeeper. It can be stopped, and restarted on its port and its data. */
  public TestingServer zookeeper() {
    return Objects.requireNonNull(zookeeper, "it isn't this cluster's");
  }

  /** Runs {@code sandrift} in this process, asking the first server; it must succeed. */
  public String sandrift(String... arguments) throws Exception {
    return assertTimeoutPreemptively(
        Sandrift.DEADLINE, () -> Sandrift.runHere(servers().get(0).admin(), 0, List.of(arguments)));
  }

  /** Repeats a command, which must succeed, until its output has the pattern. */
  public void awaitOutput(String command, String pattern, Duration limit) {
    Awaitility.await()
        .atMost(limit)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(250))
        .untilAsserted(
            () -> assertThat(Sandrift.runHere(liveAdmin(), 0, command)).containsPattern(pattern));
  }

  /** Waits until a volume has all its copies in sync, by sets newer than any server's end. */
  public void awaitWhole(String volume) {
    sets().awaitWhole(volume, liveAdmin());
  }

  InSyncSets sets() {
    return Objects.requireNonNull(sets, "the ZooKeeper isn't this cluster's");
  }

  /** Makes a volume of 12 partitions, and returns when it can be mounted at every server. */
  public void createVolume(String name, long sizeBytes) throws Exception {
    createVolume(name, sizeBytes, 12);
  }

  /** Makes a volume, and returns when it can be mounted at every server. */
  public void createVolume(String name, long sizeBytes, int partitions) throws Exception {
    createVolume(name, Map.of("sizeBytes", sizeBytes, "partitions", partitions));
  }

  /** Makes a volume with one copy of each partition, which no other server can stand in for. */
  public void createSingleCopy(String name, long sizeBytes, int partitions) throws Exception {
    createVolume(name, Map.of("sizeBytes", sizeBytes, "partitions", partitions, "replicas", 1));
  }

  /** Makes a volume of 1 MiB for each partition, with one more property. */
  public void createVolume(String name, int partitions, int copies, String property, Object value)
      throws Exception {
    createVolume(
        name,
        Map.of(
            "sizeBytes",
            partitions << 20,
            "partitions",
            partitions,
            "replicas",
            copies,
            property,
            value));
  }

  /** Makes a volume with any properties, given by their names in the admin API. */
  public void createVolume(String name, Map<String, Object> properties) throws Exception {
    Map<String, Object> body = new HashMap<>(properties);
    body.put("name", name);
    HttpResponse<String> created = send(servers().get(0), "POST", "/v1/volumes", body).get();
    if (created.statusCode() / 100 != 2) {
      throw new AssertionError(created.statusCode() + " " + created.body());
    }
    for (Server server : servers()) {
      Awaitility.await()
          .atMost(READY_WITHIN)
          .ignoreExceptions()
          .until(
              () ->
                  get(server, "/v1/volumes/" + name).replace(" ", "").contains("\"online\":true"));
    }
  }

  /** HOST:PORT of the admin API of the first server that runs. */
  public String liveAdmin() {
    return servers().stream().filter(Server::isAlive).findFirst().orElseThrow().admin();
  }

  /** Asks a server's admin API; the body goes as JSON. */
  public CompletableFuture<HttpResponse<String>> send(
      Server server, String method, String path, @Nullable Object body) throws IOException {
    return http.sendAsync(
        HttpRequest.newBuilder(URI.create("http://" + server.admin() + path))
            .timeout(Duration.ofSeconds(60))
            .header("Content-Type", "application/json")
            .method(
                method,
                HttpRequest.BodyPublishers.ofString(
                    body == null ? "" : new ObjectMapper().writeValueAsString(body)))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** The body of a GET of a server's admin API. */
  public String get(Server server, String path) throws Exception {
    return http.send(
            HttpRequest.newBuilder(URI.create("http://" + server.admin() + path))
                .timeout(Duration.ofSeconds(60))
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  @Override
  public void close() throws IOException {
    for (Server server : servers()) {
      if (server.process != null) {
        server.process.destroyForcibly();
      }
    }
    for (CuttableProxy proxy : proxies.values()) {
      proxy.close();
    }
    for (CuttableProxy proxy : peerProxies.values()) {
      proxy.close();
    }
    if (zookeeper != null) {
      sets().close();
      zookeeper.close();
    }
  }
}
