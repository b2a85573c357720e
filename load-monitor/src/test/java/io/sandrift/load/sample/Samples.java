package io.sandrift.load.sample;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Builds samples for tests: an idle server's sample, with the values that a test needs. */
public final class Samples {

  public static final Instant NOON = Instant.parse("2026-11-21T12:00:00Z");

  private Samples() {}

  public static Sample idle(String server) {
    return of(server, 1, NOON, 0, 32, 0, 0);
  }

  /** Returns the sample of a server that answers this many small reads a second. */
  public static Sample reading(String server, double reads) {
    return new Sample(
        new ServerId(server),
        1,
        NOON,
        Duration.ofSeconds(1),
        1,
        0,
        32,
        reads,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        List.of(),
        List.of(),
        0,
        null,
        null);
  }

  public static Sample deep(String server, long sequence, double inFlight) {
    return of(server, sequence, NOON.plusSeconds(sequence), inFlight, 32, 0, 0);
  }

  /** Returns a sample with the given inFlight, knee and percentiles. */
  public static Sample of(
      String server,
      long sequence,
      Instant at,
      double inFlight,
      double knee,
      double p99,
      double unloadedP99) {
    return new Sample(
        new ServerId(server),
        sequence,
        at,
        Duration.ofSeconds(1),
        0,
        inFlight,
        knee,
        0,
        0,
        0,
        0,
        p99 / 2,
        p99,
        unloadedP99,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        List.of(),
        List.of(),
        0,
        null,
        null);
  }

  /** Returns a copy with other processor, network and store figures. */
  public static Sample with(
      Sample s, double cpu, double network, long dirtyBytes, double flushMillis, double stalled) {
    return new Sample(
        s.server(),
        s.sequence(),
        s.takenAt(),
        s.window(),
        s.sessions(),
        s.inFlight(),
        s.knee(),
        s.readsPerSecond(),
        s.writesPerSecond(),
        s.readBytesPerSecond(),
        s.writtenBytesPerSecond(),
        s.latencyP50Micros(),
        s.latencyP99Micros(),
        s.unloadedP99Micros(),
        cpu,
        network,
        dirtyBytes,
        flushMillis,
        stalled,
        s.gcPause(),
        s.usedBytes(),
        s.capacityBytes(),
        s.resources(),
        s.clients(),
        0,
        null,
        null);
  }

  /** Returns a copy with other resources and sessions. */
  public static Sample with(Sample s, List<ResourceLoad> resources, List<SessionLoad> clients) {
    return new Sample(
        s.server(),
        s.sequence(),
        s.takenAt(),
        s.window(),
        clients.size(),
        s.inFlight(),
        s.knee(),
        s.readsPerSecond(),
        s.writesPerSecond(),
        s.readBytesPerSecond(),
        s.writtenBytesPerSecond(),
        s.latencyP50Micros(),
        s.latencyP99Micros(),
        s.unloadedP99Micros(),
        s.cpu(),
        s.network(),
        s.dirtyBytes(),
        s.flushMillis(),
        s.storeStalled(),
        s.gcPause(),
        s.usedBytes(),
        s.capacityBytes(),
        resources,
        clients,
        0,
        null,
        null);
  }
}
