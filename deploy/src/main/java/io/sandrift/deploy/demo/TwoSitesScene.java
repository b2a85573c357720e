package io.sandrift.deploy.demo;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.api.mirrors.PairTokenView;
import io.sandrift.volume.api.snapshots.SnapshotList;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.mirroring.MirrorRole;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Plays the scenario of {@code sandrift demo --two-sites}. A shop's volumes are mirrored from east
 * to west, east is killed, west takes over, and east gets the volumes back. After each switch, a
 * host reads the volumes and compares them with what it wrote. Runs on the command's thread.
 */
final class TwoSitesScene {

  private static final List<String> VOLUMES = List.of("db", "log");
  private static final Duration ORDER_PAUSE = Duration.ofMillis(50);
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);

  /**
   * So many orders follow the last recovery point, and the disaster strikes before they are copied.
   */
  private static final int LATE_ORDERS = 40;

  private static final int WEST_ORDERS = 100;

  private final DemoSite east;
  private final DemoSite west;
  private final Narrator narrator;
  private final Initiator initiator;
  private final List<String> summary = new ArrayList<>();

  /** The orders that east acknowledged before the disaster. */
  private final List<Long> eastOrders = new ArrayList<>();

  /** The orders that survived the failover, and those that west took afterwards. */
  private final List<Long> orders = new ArrayList<>();

  private int missingOrders;

  TwoSitesScene(DemoSite east, DemoSite west, Narrator narrator, Initiator initiator) {
    this.east = east;
    this.west = west;
    this.narrator = narrator;
    this.initiator = initiator;
  }

  /**
   * Returns after the summary.
   *
   * @throws IOException if a command fails, or data are wrong
   */
  void play() throws IOException, InterruptedException {
    narrator.begin(
        "East mirrors a shop to west",
        "East is lost",
        "West takes over",
        "East returns as the standby",
        "The shop moves back",
        "Summary");
    try (ShopHost host = openShop()) {
      mirror(host);
      narrator.next();
      loseEast(host);
      narrator.next();
      failOver();
    }
    narrator.next();
    bringEastBack();
    narrator.next();
    switchBack();
    narrator.next();
    for (String line : summary) {
      narrator.say("%s", line);
    }
  }

  private ShopHost openShop() throws IOException, InterruptedException {
    for (String volume : VOLUMES) {
      east.run("volume create " + volume + " --size " + new ByteSize(ShopHost.VOLUME_BYTES));
    }
    return logIn(east, "");
  }

  private void mirror(ShopHost host) throws IOException, InterruptedException {
    host.writeCatalog();
    narrator.say(
        "A host at east has the volumes db and log, with %s of data.",
        new ByteSize(ShopHost.CATALOG_BYTES));
    narrator.detail("east# sandrift mirror token");
    west.show(
        "mirror pair east "
            + east.query("mirror token", PairTokenView.class).token()
            + " --as west");
    east.show("mirror create shop db log --to west --every 10s");
    narrator.say("The host takes orders, and writes each to log and then to db.");
    // The second new point was certainly taken after the first order.
    Set<String> points = new HashSet<>();
    require(
        Polling.within(
            STEP_TIMEOUT,
            () -> {
              host.takeOrder(eastOrders);
              points.add(newestPoint(west));
              return points.size() > 2;
            }),
        "west has copied no new recovery points");
    west.show("mirror status");
  }

  private void loseEast(ShopHost host) throws IOException, InterruptedException {
    takeOrders(host, eastOrders, LATE_ORDERS);
    east.server().process().destroyForcibly().waitFor();
    narrator.say(
        "East is killed (kill -9), after it has acknowledged %d orders.", eastOrders.size());
  }

  private void failOver() throws IOException, InterruptedException {
    long began = System.nanoTime();
    west.show("mirror promote shop --force --yes");
    try (ShopHost host = logIn(west, "")) {
      double seconds = secondsSince(began);
      orders.addAll(eastOrders.subList(0, host.verify(eastOrders)));
      require(!orders.isEmpty(), "west has none of the orders");
      missingOrders = eastOrders.size() - orders.size();
      narrator.say(
          "A host at west finds the first %d orders, and db and log fit together. The last %d are missing.",
          orders.size(), missingOrders);
      note(
          "Failover",
          "%.1f s until a host was logged in; %d of %d orders were missing"
              .formatted(seconds, missingOrders, eastOrders.size()));
      takeOrders(host, orders, WEST_ORDERS);
      narrator.say("It takes %d new orders.", WEST_ORDERS);
    }
  }

  private void bringEastBack() throws IOException, InterruptedException {
    east.server().startAgain();
    east.awaitReady();
    narrator.say("East runs again, and still has its old role.");
    east.show("mirror demote shop");
    require(
        Polling.within(
            STEP_TIMEOUT, () -> east.requests().mirror("shop").role().is(MirrorRole.STANDBY)),
        "east hasn't become the standby");
    east.show("mirror sync shop");
    ByteSize copied = new ByteSize(east.requests().counter("sandrift_mirror_copied_bytes_total"));
    narrator.say("East has fetched only the changes: %s.", copied);
    note(
        "Failback",
        "%s copied, for volumes with over %s of data"
            .formatted(copied, new ByteSize(ShopHost.CATALOG_BYTES)));
    if (missingOrders > 0) {
      verifyDivergedOrders();
    }
  }

  private void verifyDivergedOrders() throws IOException, InterruptedException {
    for (String volume : VOLUMES) {
      String snapshot =
          east.query("snapshot list " + volume, SnapshotList.class).snapshots().stream()
              .map(SnapshotView::name)
              .filter(name -> name.startsWith(volume + ":diverged-"))
              .findFirst()
              .orElseThrow(() -> new IOException("east has kept no snapshot of " + volume));
      east.run("volume create " + volume + "-diverged --from " + snapshot);
    }
    try (ShopHost host = logIn(east, "-diverged")) {
      require(host.verify(eastOrders) == eastOrders.size(), "east's snapshots lack orders");
    }
    narrator.say(
        "East has kept its old state as snapshots. Their clones db-diverged and log-diverged have all %d orders.",
        eastOrders.size());
    note("Missing orders", "all %d are in east's snapshots diverged-*".formatted(missingOrders));
  }

  private void switchBack() throws IOException, InterruptedException {
    try (ShopHost host = logIn(west, "")) {
      takeOrders(host, orders, LATE_ORDERS);
    }
    narrator.say("The host at west takes %d more orders, and logs out.", LATE_ORDERS);
    long began = System.nanoTime();
    west.show("mirror demote shop");
    east.show("mirror promote shop");
    try (ShopHost host = logIn(east, "")) {
      double seconds = secondsSince(began);
      int found = host.verify(orders);
      require(
          found == orders.size(), "east has only " + found + " of " + orders.size() + " orders");
      narrator.say("A host at east finds all %d orders.", found);
      note(
          "Switch-over",
          "%.1f s until a host was logged in; 0 of %d orders were missing"
              .formatted(seconds, found));
    }
    note("Data", "read and compared after each switch: 0 wrong blocks");
  }

  private ShopHost logIn(DemoSite site, String suffix) throws IOException, InterruptedException {
    return new ShopHost(open(site.url("db" + suffix)), open(site.url("log" + suffix)));
  }

  private BlockDevice open(String url) throws IOException, InterruptedException {
    return Polling.retry(Polling.LOGIN_TIMEOUT, () -> initiator.open(DeviceUrl.parse(url)));
  }

  private static void takeOrders(ShopHost host, List<Long> orders, int count)
      throws IOException, InterruptedException {
    for (int order = 0; order < count; order++) {
      host.takeOrder(orders);
      TimeUnit.NANOSECONDS.sleep(ORDER_PAUSE.toNanos());
    }
  }

  private static String newestPoint(DemoSite site) throws IOException {
    List<MirrorView.Point> points = site.requests().mirror("shop").points();
    return points.isEmpty() ? "" : points.get(points.size() - 1).name();
  }

  /** Adds a line to the summary. */
  private void note(String title, String text) {
    summary.add("%-16s %s".formatted(title + ":", text));
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static void require(boolean holds, String failure) throws IOException {
    if (!holds) {
      throw new IOException(failure);
    }
  }
}
