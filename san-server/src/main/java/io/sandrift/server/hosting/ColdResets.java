package io.sandrift.server.hosting;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards an iSCSI TARGET COLD RESET to the other servers, so that it ends the target's sessions
 * everywhere. The target is one iSCSI node, whichever portal a session came through (RFC 7143
 * clause 11.5.1).
 *
 * <p>A server that can't be reached keeps its sessions. Their tasks have already ended with the
 * reset of the logical unit, which all servers agree on. Safe for all threads.
 */
public final class ColdResets {

  private static final Logger LOG = LoggerFactory.getLogger(ColdResets.class);

  private static final Topic<byte[], byte[]> TOPIC = Topic.binary("target.cold-reset");
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

  private final ServerId self;
  private final Supplier<Collection<ServerId>> members;
  private final PeerRpc calls;

  /**
   * @param members the servers that are running now
   */
  public ColdResets(ServerId self, Supplier<Collection<ServerId>> members, PeerCalls calls) {
    this.self = self;
    this.members = members;
    this.calls = new PeerRpc(calls);
  }

  /**
   * Starts listening for other servers' cold resets.
   *
   * @param drop ends this server's sessions of a target
   */
  public void listen(Function<String, CompletableFuture<Void>> drop) {
    calls.serve(
        TOPIC,
        (from, target) ->
            drop.apply(new String(target, StandardCharsets.UTF_8)).thenApply(ended -> new byte[0]));
  }

  /** Notifies the other servers of a cold reset received here. */
  public void broadcast(String target) {
    for (ServerId member : members.get()) {
      if (!member.equals(self)) {
        calls
            .ask(member, TOPIC, target.getBytes(StandardCharsets.UTF_8), ANSWER_TIMEOUT)
            .exceptionally(
                failure -> {
                  LOG.warn(
                      "server {} was not told that target {} was reset: {}",
                      member,
                      target,
                      failure.getMessage());
                  return new byte[0];
                })
            .exceptionally(FaultHandler::endOfChain);
      }
    }
  }
}
