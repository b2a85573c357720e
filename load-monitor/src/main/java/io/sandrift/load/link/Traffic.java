package io.sandrift.load.link;

/** The bytes per second that a server receives and sends on one link. */
public record Traffic(double received, double sent) {
  public static final Traffic NONE = new Traffic(0, 0);

  public Traffic plus(Traffic other) {
    return new Traffic(received + other.received, sent + other.sent);
  }

  public Traffic minus(Traffic other) {
    return plus(other.times(-1));
  }

  public Traffic times(double factor) {
    return new Traffic(factor * received, factor * sent);
  }

  /** The busier direction. A link is full duplex, so that one fills it. */
  public double busier() {
    return Math.max(received, sent);
  }
}
