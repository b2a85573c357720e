package io.sandrift.server.net.peer;

import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Event loops that are set apart for one kind of traffic each, by name. What a server asks on one
 * of them is answered on the one of the same name at the other server, so that it holds nothing
 * else up on either side. Immutable.
 */
public final class Lanes {

  /** For calls with which servers agree. The other side's is found by this name: it stays. */
  public static final String CALLS = "calls";

  /** For what moves copy; likewise. */
  public static final String BULK = "bulk";

  /** For what replicas say to each other; likewise. */
  public static final String REPLICAS = "replicas";

  /** None is set apart: what comes in is served on whichever loop accepted it. */
  public static final Lanes NONE = new Lanes(Map.of());

  private final Map<String, EventLoop> loops;
  private final Map<EventLoop, String> names = new HashMap<>();

  /**
   * @param loops by name; the caller's to end
   */
  public Lanes(Map<String, EventLoop> loops) {
    this.loops = Map.copyOf(loops);
    loops.forEach((name, loop) -> names.put(loop, name));
  }

  /** The name under which the loop is set apart; empty if it isn't. */
  String nameOf(EventLoop loop) {
    return names.getOrDefault(loop, "");
  }

  /** The loop of that name; null if none is set apart here. */
  @Nullable EventLoop find(String name) {
    return loops.get(name);
  }
}
