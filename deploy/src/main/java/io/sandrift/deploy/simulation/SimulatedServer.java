package io.sandrift.deploy.simulation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.ImpairmentDetector;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.pressure.TypicalServer;
import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Sample;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A simulated server: its capacity, its login rate, and its clients. */
final class SimulatedServer {

  /** The number of commands in flight from which latency climbs, for a server of capacity 1. */
  private static final double KNEE = 32;

  /** Up to this share of its capacity, its pressure is that share; beyond, commands queue up. */
  private static final double KNEE_SHARE = 0.8;

  private static final double CLIMB = 3;

  /** The duration of a login. */
  private static final double LOGIN_MILLIS = 5;

  /** Over how many windows its pressure is averaged when it is judged. */
  private static final int AVERAGED = 10;

  /** Logins that would wait longer than this are refused. */
  private static final double LONGEST_QUEUE_MILLIS = 5_000;

  final int index;
  final ServerId id;
  final double relative;
  final double capacity;
  private int[] clients = new int[64];
  private int count;
  private boolean up;
  private int generation;
  private double busyUntil;
  private int logins;
  private final double[] last = new double[AVERAGED];
  private int windows;
  private @Nullable Bottleneck fault;
  private ImpairmentDetector impairments = new ImpairmentDetector(PressureFormula.DEFAULT, 0);

  SimulatedServer(int index, double relative, double capacity) {
    this.index = index;
    this.id = new ServerId("s%05d".formatted(index));
    this.relative = relative;
    this.capacity = capacity;
  }

  boolean isUp() {
    return up;
  }

  /** Counts the server's restarts. Work that began before a restart has no effect. */
  int generation() {
    return generation;
  }

  void boot(long now) {
    up = true;
    generation++;
    busyUntil = now;
    windows = 0;
    impairments = new ImpairmentDetector(PressureFormula.DEFAULT, 0);
  }

  void degrade(Bottleneck cause) {
    fault = cause;
  }

  boolean isDegraded() {
    return fault != null;
  }

  ServiceModel service(double demand) {
    return ServiceModel.of(fault, demand / capacity);
  }

  /** Returns the sample with the server's diagnosis of itself, computed as on a real server. */
  Sample judged(Sample sample, TypicalServer typical) {
    return impairments.evaluate(sample, typical);
  }

  /** Kills the server, and returns the clients that it served. */
  int[] die() {
    up = false;
    generation++;
    int[] served = Arrays.copyOf(clients, count);
    count = 0;
    return served;
  }

  /**
   * Queues a login.
   *
   * @return how long the login will take, in milliseconds; negative if the queue is full
   */
  double queue(long now) {
    double start = Math.max((double) now, busyUntil);
    if (start - now > LONGEST_QUEUE_MILLIS) {
      return -1;
    }
    busyUntil = start + LOGIN_MILLIS / relative;
    return busyUntil - now;
  }

  /** Adds a client, and returns its index. */
  int add(int client) {
    if (count == clients.length) {
      clients = Arrays.copyOf(clients, 2 * count);
    }
    clients[count] = client;
    return count++;
  }

  /** Removes the client at an index. Returns the client that moved to that index, or -1. */
  int removeAt(int place) {
    count--;
    if (place == count) {
      return -1;
    }
    clients[place] = clients[count];
    return clients[place];
  }

  int count() {
    return count;
  }

  int client(int place) {
    return clients[place];
  }

  void countLogin() {
    logins++;
  }

  int logins() {
    return logins;
  }

  double knee() {
    return KNEE * relative;
  }

  /** The pressure under a demand. */
  double pressure(double demand) {
    double used = demand / capacity;
    return used <= KNEE_SHARE ? used : KNEE_SHARE + CLIMB * (used - KNEE_SHARE);
  }

  /**
   * The mean pressure of the last windows since the server's restart. Called once in each window.
   */
  double averaged(double demand) {
    last[windows % AVERAGED] = pressure(demand);
    windows++;
    int count = Math.min(windows, AVERAGED);
    double sum = 0;
    for (int i = 0; i < count; i++) {
      sum += last[i];
    }
    return sum / count;
  }
}
