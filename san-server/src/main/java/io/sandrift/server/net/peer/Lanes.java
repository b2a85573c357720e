package io.sandrift.server.net.peer;

import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Named event loops, each dedicated to one kind of traffic. A request sent on a lane is served on
 * the other server's lane of the same name, so it delays no other traffic on either side.
 * Immutable.
 */
public final class Lanes {

  /** The lane for coordination calls. Peers find the lane by this name, so it must not change. */
  public static final String CALLS = "calls";

  /** The lane for the data that moves copy. This name must not change either. */
  public static final String BULK = "bulk";

  /** The lane for messages between replicas. This name must not change either. */
  public static final String REPLICAS = "replicas";

  /** No lanes: a connection is served on the loop that accepted it. */
  public static final Lanes NONE = new Lanes(Map.of());

  private final Map<String, EventLoop> loops;
  private final Map<EventLoop, String> names = new HashMap<>();

  /**
   * @param loops by name; the caller shuts them down
   */
  public Lanes(Map<String, EventLoop> loops) {
    this.loops = Map.copyOf(loops);
    loops.forEach((name, loop) -> names.put(loop, name));
  }

  /** Returns the loop's lane name; empty if the loop is not a lane. */
  String nameOf(EventLoop loop) {
    return names.getOrDefault(loop, "");
  }

  /** Returns the loop of that name; null if this server has no such lane. */
  @Nullable EventLoop find(String name) {
    return loops.get(name);
  }
}
