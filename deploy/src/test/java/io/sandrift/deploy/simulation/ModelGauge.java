package io.sandrift.deploy.simulation;

import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.balance.ServerReport.Work;
import org.jspecify.annotations.Nullable;

/**
 * Measures the load of a {@link ModelDisk}, or of a {@link ModelServer}'s link, in I/O operations
 * per second.
 */
final class ModelGauge {

  private static final double PROBE_SECONDS = 1.5;
  private static final double BYTES_OF_AN_ACCESS = 64 << 10;

  /** Hosts keep at most this share of a part while it is probed. */
  private static final double BESIDE_A_PROBE = 2.0 / 3;

  final double wellSpeed;
  double speed;
  double asked;
  double reads;
  double writes;

  /** The hosts' commands, also those that the cache takes. */
  private double commands;

  private @Nullable Work probed;
  private double probedAt;

  ModelGauge(double speed) {
    this.wellSpeed = speed;
    this.speed = speed;
  }

  void clear() {
    asked = 0;
    reads = 0;
    writes = 0;
    commands = 0;
  }

  void add(double moreReads, double moreWrites, double moreCommands) {
    reads += moreReads;
    writes += moreWrites;
    commands += moreCommands;
  }

  double done() {
    return reads + writes;
  }

  /** The probe writes and reads in turn, so that the part does so much in all. */
  void probe(double rate, double now) {
    double hosts = PROBE_SECONDS * Math.min(1, BESIDE_A_PROBE * rate / done());
    double steps = (PROBE_SECONDS * rate - hosts * done()) / 2;
    probedAt = now;
    probed =
        new Work(
            PROBE_SECONDS,
            (long) steps,
            reads > 2 * writes,
            (long) (steps + hosts * reads),
            (long) (steps + hosts * writes),
            (long) (hosts * commands),
            (long) (PROBE_SECONDS * rate));
  }

  @Nullable Speed speedOfADisk(double now) {
    return probed == null
        ? null
        : Speed.of(probed, Math.max(probed.reads(), probed.writes()), now - probedAt);
  }

  @Nullable Speed speedOfALink(double now) {
    return probed == null
        ? null
        : new Speed(probed.movedData() * BYTES_OF_AN_ACCESS / PROBE_SECONDS, now - probedAt);
  }
}
