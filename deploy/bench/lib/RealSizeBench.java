import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.deploy.Sandrift;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The steps of {@code real-size}. Server one has ZooKeeper; the faults are injected on server two.
 *
 * <p>Arguments: LAUNCHER DIRECTORY TIB BLOCKS VOLUMES SNAPSHOTS SCALE...
 */
public final class RealSizeBench {
  private static final long MIB = 1 << 20;
  private static final int BLOCK_BYTES = 4096;
  private static final int DISKS = 12;
  private static final int DEPTH = 32;
  private static final long LARGEST_VOLUME_MIB = 64L << 20;

  /** So many blocks are written around each crash, at any scale. */
  private static final int CRASH_WRITES = 100;

  private static final Duration WAIT_LIMIT =
      Duration.ofSeconds(Long.parseLong(System.getenv().getOrDefault("WAIT_SECONDS", "1800")));
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final String launcher;
  private final Path home;
  private final int zookeeperPort = freePort();
  private final Server one = new Server("one");
  private final Server two = new Server("two");
  private final Random random = new Random(1);
  private final Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
  private final List<Volume> large = new ArrayList<>();
  private final List<Volume> small = new ArrayList<>();
  private final int snapshots;
  private long usedWithoutSnapshots;

  private RealSizeBench(
      String launcher, Path home, long mib, int blocks, int volumes, int snapshots)
      throws IOException {
    this.launcher = launcher;
    this.home = home;
    this.snapshots = snapshots;
    int count = (int) Math.max(2, (mib - 1) / LARGEST_VOLUME_MIB + 1);
    for (int number = 0; number < Math.max(count, volumes); number++) {
      if (number < count) {
        large.add(new Volume("large-" + number, mib / count, Math.max(1, blocks / count)));
      } else {
        small.add(new Volume("small-" + number, 1024, 1));
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    for (String each : List.of(arguments).subList(6, arguments.length)) {
      double scale = Double.parseDouble(each);
      double tib = scale * Double.parseDouble(arguments[2]);
      int blocks = (int) (scale * Integer.parseInt(arguments[3]));
      int volumes = (int) (scale * Integer.parseInt(arguments[4]));
      int snapshots = Integer.parseInt(arguments[5]);
      Path directory = Path.of(arguments[1]).toAbsolutePath();
      // In each copy, a block takes a stripe unit of a file's length, and a tenth more with
      // snapshots.
      long lengths = 2L * (blocks + volumes) * MIB * 11 / 10;
      if (Files.getFileStore(directory).getUsableSpace() < lengths) {
        System.err.printf(
            "real-size: scale %s needs %d MiB free in %s; lower BLOCKS, or set TMPDIR%n",
            each, lengths / MIB, directory);
        System.exit(1);
      }
      System.out.printf(
          Locale.ROOT,
          "%nScale %s: %.1f TiB, %d blocks, %d volumes, %d snapshots%n%n",
          each,
          tib,
          blocks,
          volumes,
          snapshots);
      Path home = Files.createTempDirectory(directory, "sandrift-bench.");
      RealSizeBench bench =
          new RealSizeBench(arguments[0], home, (long) (tib * MIB), blocks, volumes, snapshots);
      Runtime.getRuntime().addShutdownHook(new Thread(bench::cleanUp));
      try {
        bench.run();
      } catch (Exception e) {
        e.printStackTrace();
        bench.one.printLogEnd();
        bench.two.printLogEnd();
        System.exit(1);
      }
      bench.cleanUp();
    }
    System.exit(0);
  }

  private void run() throws Exception {
    System.out.println("| Step | Seconds | MiB read | MiB of live heap |\n|---|---|---|---|");
    step("start, and add the disks", this::setUp);
    step("create the volumes", this::createVolumes);
    step("write all blocks", this::fill);
    usedWithoutSnapshots = settledUsedBytes();
    step("take the snapshots, and write between them", this::takeSnapshots);
    step("list the volumes and snapshots", this::list);
    step("stop and start", this::restart);
    step("kill -9, until whole", () -> crash(false));
    step("power cut, until whole", () -> crash(true));
    step("lose a disk, until whole", this::loseDisk);
    step("delete the snapshots, until freed", this::deleteSnapshots);
    step("first backup of a large volume", this::firstBackup);
    step("next backup, after 10 writes", this::nextBackup);
    step("discard a hundredth of a large volume", large.get(0)::discardSome);
    step("read and check all blocks", this::check);
    initiator.close();
  }

  private interface Step {
    void run() throws Exception;
  }

  private void step(String name, Step step) throws Exception {
    long read = one.readBytes() + two.readBytes();
    long began = System.nanoTime();
    step.run();
    double seconds = (System.nanoTime() - began) / 1e9;
    read = one.readBytes() + two.readBytes() - read;
    long heap = Math.max(one.liveHeap(), two.liveHeap());
    System.out.printf(
        Locale.ROOT, "| %s | %.1f | %d | %d |%n", name, seconds, read / MIB, heap / MIB);
  }

  // ---- The steps.

  private void setUp() throws Exception {
    for (Server server : List.of(one, two)) {
      server.start();
      List<String> paths = new ArrayList<>();
      for (int disk = 1; disk <= DISKS; disk++) {
        paths.add(Files.createDirectories(server.disks().resolve("d" + disk)).toString());
      }
      server.call(
          "POST", "/v1/disks", Map.of("server", server.id, "directory", true, "paths", paths));
      server.call("POST", "/v1/disks/" + server.id + "/data-dir/drain", Map.of());
    }
  }

  /** Write-back leaves more to repair after a power cut. */
  private void createVolumes() throws Exception {
    for (Volume volume : all()) {
      Map<String, Object> body =
          new HashMap<>(Map.of("name", volume.name, "sizeBytes", volume.mib * MIB, "replicas", 2));
      body.put("cacheMode", "write-back");
      if (System.getenv("PARTITIONS") != null) {
        body.put("partitions", Integer.parseInt(System.getenv("PARTITIONS")));
      }
      one.call("POST", "/v1/volumes", body);
    }
  }

  private void fill() throws Exception {
    for (Volume volume : all()) {
      volume.open();
      volume.write(volume.versions.length, block -> block);
      if (small.contains(volume)) {
        volume.device.close();
      }
    }
    awaitWhole();
  }

  private void takeSnapshots() throws Exception {
    for (int number = 0; number < snapshots; number++) {
      one.call("POST", "/v1/snapshots", Map.of("names", snapshotNames(number)));
      for (Volume volume : large) {
        volume.writeSome(1 + volume.versions.length / 20);
      }
    }
  }

  private void list() throws Exception {
    one.call("GET", "/v1/volumes?sort=-size&limit=500", null);
    for (Volume volume : large) {
      command("snapshot", "list", volume.name);
    }
  }

  private void restart() throws Exception {
    two.end(false);
    two.start();
    awaitWhole();
  }

  /** Server two has unflushed writes when it ends, and misses as many. */
  private void crash(boolean losesPower) throws Exception {
    Volume busy = large.get(0);
    for (int i = 0; i < CRASH_WRITES / 2; i++) {
      busy.writeBlock(random.nextInt(busy.versions.length)).join();
    }
    two.end(true);
    two.boots += losesPower ? 1 : 0;
    busy.writeSome(CRASH_WRITES / 2);
    two.start();
    awaitWhole();
  }

  private void loseDisk() throws Exception {
    // A server that has stalled since the last step must catch up first, or the loss would be real.
    awaitWhole();
    Files.move(two.disks().resolve("d1"), home.resolve("lost-disk"));
    await("the loss is noticed", () -> List.of("missing", "failed").contains(stateOfLostDisk()));
    await(
        "the removal begins", () -> one.call("POST", "/v1/disks/two/d1/remove", Map.of()) != null);
    await("the disk is removed", () -> stateOfLostDisk().isEmpty());
    awaitWhole();
  }

  private String stateOfLostDisk() throws Exception {
    for (JsonNode disk : two.call("GET", "/v1/disks", null).path("disks")) {
      if (disk.path("server").asText().equals(two.id) && disk.path("name").asText().equals("d1")) {
        return disk.path("state").asText();
      }
    }
    return "";
  }

  private void deleteSnapshots() throws Exception {
    long ofSnapshots = settledUsedBytes() - usedWithoutSnapshots;
    for (int number = 0; number < snapshots; number++) {
      for (String name : snapshotNames(number)) {
        one.call("DELETE", "/v1/snapshots/" + name, null);
      }
    }
    await("their space is free", () -> usedBytes() - usedWithoutSnapshots <= ofSnapshots / 10);
  }

  private void firstBackup() throws Exception {
    Path target = Files.createDirectory(home.resolve("backups"));
    command("backup", "target", "add", "nas", "file://" + target, "--no-encryption");
    backUp();
  }

  private void nextBackup() throws Exception {
    large.get(0).writeSome(10);
    backUp();
  }

  private void backUp() throws Exception {
    Map<String, Object> order = Map.of("volumes", List.of(large.get(0).name));
    String job =
        one.call("POST", "/v1/backup-targets/nas/backups", order).at("/links/self").asText();
    await(
        "the backup ends",
        () -> !one.call("GET", job, null).path("state").asText().equals("running"));
    JsonNode result = one.call("GET", job, null);
    if (!result.path("state").asText().equals("done")) {
      throw new IOException("the backup has failed: " + result);
    }
  }

  private void check() throws Exception {
    for (Volume volume : all()) {
      if (small.contains(volume)) {
        volume.open();
      }
      volume.check();
      volume.device.close();
    }
  }

  // ---- Their parts.

  private List<Volume> all() {
    List<Volume> all = new ArrayList<>(large);
    all.addAll(small);
    return all;
  }

  private List<String> snapshotNames(int number) {
    return large.stream().map(volume -> volume.name + ":day-" + number).toList();
  }

  /** Servers measure their disks once a second, so a single reading may lack the last writes. */
  private long settledUsedBytes() throws Exception {
    long before;
    long now = usedBytes();
    do {
      before = now;
      Thread.sleep(3000);
      now = usedBytes();
    } while (now != before);
    return now;
  }

  private long usedBytes() throws Exception {
    long sum = 0;
    for (JsonNode disk : one.call("GET", "/v1/disks", null).path("disks")) {
      sum += disk.path("usedBytes").asLong();
    }
    return sum;
  }

  private void awaitWhole() throws Exception {
    for (Volume volume : all()) {
      String path = "/v1/volumes/" + volume.name;
      await(
          volume.name + " is whole",
          () -> one.call("GET", path, null).at("/redundancy/state").asText().equals("whole"));
    }
  }

  private void command(String... words) throws IOException {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--admin", "127.0.0.1:" + one.adminPort));
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    if (Sandrift.commandLineFor(all.get(0), Map.of())
            .setOut(nowhere)
            .execute(all.toArray(String[]::new))
        != 0) {
      throw new IOException("this command has failed: " + all);
    }
  }

  /** A condition that throws is tried again, unless a server has died. */
  private void await(String what, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + WAIT_LIMIT.toNanos();
    for (Exception last = null; ; Thread.sleep(200)) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (IOException e) {
        last = e;
      }
      if (one.hasDied() || two.hasDied() || System.nanoTime() - end > 0) {
        throw new IllegalStateException("waited in vain until " + what, last);
      }
    }
  }

  private static int freePort() throws IOException {
    // Below the ports that the system gives to connections, so that it stays free in a restart.
    while (true) {
      int port = 10_000 + new Random().nextInt(20_000);
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException taken) {
        continue;
      }
    }
  }

  private static long number(String pattern, String text) throws IOException {
    Matcher found = Pattern.compile(pattern).matcher(text);
    if (!found.find()) {
      throw new IOException("expected " + pattern + " in: " + text);
    }
    return Long.parseLong(found.group(1));
  }

  private synchronized void cleanUp() {
    for (Server server : List.of(two, one)) {
      if (server.process != null) {
        server.process.destroyForcibly().onExit().join();
      }
    }
    try {
      new ProcessBuilder("rm", "-rf", home.toString()).inheritIO().start().onExit().join();
    } catch (IOException e) {
      System.err.println("real-size: " + home + " stays: " + e);
    }
  }

  /** A volume with blocks at even distances, and how often each was written. */
  private final class Volume {
    final String name;
    final long mib;
    final int[] versions;
    BlockDevice device;

    Volume(String name, long mib, int blocks) {
      this.name = name;
      this.mib = mib;
      this.versions = new int[blocks];
    }

    void open() throws Exception {
      String url = "iscsi://127.0.0.1:%d/iqn.2026-11.io.sandrift:%s/0";
      DeviceUrl place = DeviceUrl.parse(url.formatted(one.portalPort, name));
      await(name + " takes a login", () -> (device = initiator.open(place)) != null);
    }

    /** An odd distance in stripe units reaches all partitions. */
    long offset(int block) {
      return block * ((mib / versions.length - 1) | 1) * MIB;
    }

    ByteBuffer content(int block) {
      byte[] bytes = new byte[BLOCK_BYTES];
      if (versions[block] == 0) {
        return ByteBuffer.wrap(bytes);
      }
      new Random(((long) name.hashCode() * 1_000_003 + block) * 1009 + versions[block])
          .nextBytes(bytes);
      return ByteBuffer.wrap(bytes);
    }

    CompletableFuture<Void> writeBlock(int block) {
      versions[block]++;
      return device.writeAsync(offset(block), content(block));
    }

    /** Writes different blocks, from a random one on. */
    void writeSome(int count) throws IOException {
      int some = Math.min(count, versions.length);
      int first = random.nextInt(versions.length);
      write(some, i -> (first + i * (versions.length / some)) % versions.length);
    }

    void write(int count, IntFunction<Integer> blocks) throws IOException {
      inFlight(count, i -> writeBlock(blocks.apply(i)));
      device.flush();
    }

    void discardSome() throws IOException {
      long bytes = (mib / 100 + 1) * MIB;
      device.unmap(0, bytes);
      for (int block = 0; block < versions.length && offset(block) < bytes; block++) {
        versions[block] = 0;
      }
    }

    void check() {
      inFlight(
          versions.length,
          block -> {
            ByteBuffer found = ByteBuffer.allocate(BLOCK_BYTES);
            return device
                .readAsync(offset(block), found)
                .thenRun(
                    () -> {
                      if (!found.equals(content(block))) {
                        throw new IllegalStateException(name + " is wrong at " + offset(block));
                      }
                    });
          });
    }

    private void inFlight(int count, IntFunction<CompletableFuture<Void>> request) {
      Queue<CompletableFuture<Void>> begun = new ArrayDeque<>();
      for (int i = 0; i < count; i++) {
        if (begun.size() == DEPTH) {
          begun.remove().join();
        }
        begun.add(request.apply(i));
      }
      begun.forEach(CompletableFuture::join);
    }
  }

  /** A server, across its restarts. */
  private final class Server {
    final String id;
    final int portalPort = freePort();
    final int adminPort = freePort();
    final int peerPort = freePort();
    int boots;
    volatile Process process;
    private long readByEarlier;

    Server(String id) throws IOException {
      this.id = id;
    }

    Path disks() {
      return home.resolve(id + "-disks");
    }

    Path log() {
      return home.resolve(id + ".log");
    }

    void start() throws Exception {
      ProcessBuilder builder = new ProcessBuilder(launcher, "server");
      Map<String, String> settings = builder.environment();
      settings.put("SANDRIFT_SERVER_ID", id);
      settings.put("SANDRIFT_DATA_DIR", home.resolve(id).toString());
      settings.put("SANDRIFT_STORE_DISKS", Files.createDirectories(disks()).toString());
      settings.put("SANDRIFT_PORTALS", "127.0.0.1:" + portalPort);
      settings.put("SANDRIFT_ADMIN_ADDRESS", "127.0.0.1:" + adminPort);
      settings.put("SANDRIFT_PEER_ADDRESS", "127.0.0.1:" + peerPort);
      settings.put("SANDRIFT_ACCESS_OPEN", "true");
      settings.put("SANDRIFT_ADMIN_REQUIRE_TOKEN", "false");
      settings.put("SANDRIFT_BOOT_ID", "boot-" + boots);
      if (this == one) {
        settings.put("SANDRIFT_ZOOKEEPER_EMBEDDED_PORT", Integer.toString(zookeeperPort));
      } else {
        settings.put("SANDRIFT_ZOOKEEPER_CONNECT", "127.0.0.1:" + zookeeperPort);
        settings.put("SANDRIFT_ZOOKEEPER_SCHEME", "digest");
        settings.put("SANDRIFT_ZOOKEEPER_USER", "sandrift");
        settings.put(
            "SANDRIFT_ZOOKEEPER_PASSWORD_FILE", home.resolve("one/zookeeper-password").toString());
      }
      process = builder.redirectErrorStream(true).redirectOutput(log().toFile()).start();
      await(id + " serves", () -> Files.readString(log()).contains("\n  data "));
    }

    void end(boolean isKilled) throws Exception {
      readByEarlier = readBytes();
      if (isKilled) {
        process.destroyForcibly();
      } else {
        process.destroy();
      }
      process.waitFor();
      process = null;
    }

    boolean hasDied() {
      return process != null && !process.isAlive();
    }

    /** From disks, the page cache, holes and connections alike. */
    long readBytes() throws IOException {
      return process == null
          ? readByEarlier
          : readByEarlier
              + number("rchar: (\\d+)", Files.readString(Path.of("/proc/" + process.pid(), "io")));
    }

    long liveHeap() throws IOException {
      Process jcmd =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                  "-J-XX:TieredStopAtLevel=1",
                  Long.toString(process.pid()),
                  "GC.class_histogram")
              .redirectErrorStream(true)
              .start();
      return number("\nTotal +\\d+ +(\\d+)", new String(jcmd.getInputStream().readAllBytes()));
    }

    JsonNode call(String method, String path, Object body) throws Exception {
      String text = body == null ? "" : Json.MAPPER.writeValueAsString(body);
      HttpResponse<String> answer =
          HTTP.send(
              HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + path))
                  .timeout(Duration.ofMinutes(2))
                  .header("Content-Type", "application/json")
                  .method(method, HttpRequest.BodyPublishers.ofString(text))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      if (answer.statusCode() >= 300) {
        throw new IOException(method + " " + path + ": " + answer.body());
      }
      return Json.MAPPER.readTree(answer.body());
    }

    void printLogEnd() throws IOException {
      List<String> lines = Files.exists(log()) ? Files.readAllLines(log()) : List.of();
      lines.stream()
          .skip(Math.max(0, lines.size() - 30))
          .forEach(line -> System.err.println(id + ": " + line));
    }
  }
}
