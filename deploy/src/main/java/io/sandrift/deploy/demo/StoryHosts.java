package io.sandrift.deploy.demo;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.task.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Runs the simulated hosts of the demo's load-balancing scenario, each with its own volume, session
 * and thread, and measures their throughput. Used by one thread.
 */
final class StoryHosts implements AutoCloseable {

  final VerifyingHost.Tally tally = new VerifyingHost.Tally();

  private final int count;
  private final Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
  private final Worker threads;
  private final List<VerifyingHost> hosts = new ArrayList<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();

  StoryHosts(int count) {
    this.count = count;
    this.threads = new Worker("demo-host", count);
  }

  /** Logs them in, all at once and each to its own URL, and sets them to work. */
  void start(List<String> urls, List<String> portals) throws IOException {
    List<CompletableFuture<BlockDevice>> logins =
        IntStream.range(0, count)
            .mapToObj(number -> threads.submit(() -> logIn(urls.get(number), number, portals)))
            .toList();
    try {
      for (int number = 0; number < count; number++) {
        hosts.add(new VerifyingHost(logins.get(number).join(), number, tally));
      }
    } catch (CompletionException e) {
      throw new IOException("a host can't log in: " + e.getMessage(), e);
    }
    hosts.forEach(host -> threads.execute(() -> work(host)));
  }

  /** On a busy machine, the chosen server may answer too late, and another takes the login. */
  private BlockDevice logIn(String url, int number, List<String> portals)
      throws IOException, InterruptedException {
    InitiatorOptions options =
        InitiatorOptions.DEFAULT.withInitiatorName(
            new IscsiName("iqn.2026-11.io.sandrift.demo:host-%02d".formatted(number + 1)));
    return Polling.retry(
        Polling.LOGIN_TIMEOUT,
        () -> {
          BlockDevice device = initiator.open(DeviceUrl.parse(url), () -> options);
          String portal = device.info().portal();
          if (!portals.contains(portal)) {
            device.close();
            throw new IOException("it is sent to " + portal + " instead of " + portals);
          }
          return device;
        });
  }

  private void work(VerifyingHost host) {
    try {
      host.work();
    } catch (IOException e) {
      failures.add(String.valueOf(e.getMessage()));
    }
  }

  /** The portal of each host. */
  List<String> portals() {
    return hosts.stream().map(VerifyingHost::portal).toList();
  }

  boolean areServedSince(long nanos) {
    return hosts.stream().allMatch(host -> host.isServedSince(nanos));
  }

  double askedMbits() {
    return count * VerifyingHost.ASKED_MBITS;
  }

  /** Waits so long, and returns what they got meanwhile. */
  double measureMbits(Duration time) throws InterruptedException {
    long requests = tally.requests();
    long began = System.nanoTime();
    TimeUnit.NANOSECONDS.sleep(time.toNanos());
    long bytes = (tally.requests() - requests) * VerifyingHost.BLOCK_BYTES;
    return 8e3 * bytes / (System.nanoTime() - began);
  }

  /** Lets them read everything once more, and log out. Returns whether they did so in time. */
  boolean finish(Duration limit) {
    hosts.forEach(VerifyingHost::finish);
    threads.finish();
    return threads.awaitEnd(limit);
  }

  /** Throws if a request has failed, or a block was wrong. */
  void requireNoErrors() throws IOException {
    if (!failures.isEmpty()) {
      throw new IOException(
          "requests of " + failures.size() + " hosts failed, the first with: " + failures.get(0));
    }
    if (tally.wrong.sum() > 0) {
      throw new IOException(tally.wrong.sum() + " blocks differed from what was written");
    }
  }

  int failedRequests() {
    return failures.size();
  }

  @Override
  public void close() {
    finish(Duration.ofSeconds(5));
    initiator.close();
  }
}
