package io.sandrift.deploy.simulation;

import io.sandrift.load.link.Traffic;
import io.sandrift.load.membership.ServerId;

/** One server's full-duplex link. {@link SimulatedNetwork} calculates what it carries. */
final class SimulatedLink {

  /** One direction of a link, with its queue. */
  static final class Direction {
    double bytesPerSecond;
    double waitSeconds;
  }

  final ServerId server;

  /** In bytes per second, in each direction. */
  final double speed;

  final Direction in = new Direction();
  final Direction out = new Direction();

  SimulatedLink(ServerId server, double speed) {
    this.server = server;
    this.speed = speed;
  }

  Traffic traffic() {
    return new Traffic(in.bytesPerSecond, out.bytesPerSecond);
  }

  /** How long a request and its answer wait for this link together. */
  double roundTripSeconds() {
    return in.waitSeconds + out.waitSeconds;
  }
}
