package io.sandrift.server.distribution;

import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.eclipse.jetty.server.Handler;

/** Fake peers that answer at once, as scripted by a test. All other servers are unreachable. */
final class ScriptedPeers implements PeerCalls {

  /** The calls that were made, in order: {@code topic server}. */
  final List<String> calls = new CopyOnWriteArrayList<>();

  private final Map<String, Function<byte[], Object>> answers = new ConcurrentHashMap<>();
  private final Map<String, Handler> handlers = new ConcurrentHashMap<>();
  private final Set<String> hanging = ConcurrentHashMap.newKeySet();

  /** Sets a server's answer to a topic; null for no answer. */
  <Q> void answer(ServerId server, Topic<Q, ?> topic, Function<Q, Object> answer) {
    answers.put(
        topic + " " + server, request -> answer.apply(topic.question().decoder().apply(request)));
  }

  /** Makes a server unreachable for this topic. */
  void silence(ServerId server, Topic<?, ?> topic) {
    answers.remove(topic + " " + server);
  }

  /** Makes calls to a server time out. */
  void hang(ServerId server, Topic<?, ?> topic) {
    hanging.add(topic + " " + server);
  }

  /** Delivers another server's call to this server. */
  <Q> CompletableFuture<byte[]> ask(ServerId from, Topic<Q, ?> topic, Q question) {
    return handlers.get(topic.name()).handle(from, Json.bytes(question));
  }

  @Override
  public CompletableFuture<byte[]> call(
      ServerId server, String topic, byte[] request, Duration deadline) {
    String call = topic + " " + server;
    calls.add(call);
    if (hanging.contains(call)) {
      return CompletableFuture.failedFuture(
          new PeerException(PeerException.Reason.NO_ANSWER, server + " is silent"));
    }
    Function<byte[], Object> answer = answers.get(call);
    return answer == null
        ? CompletableFuture.failedFuture(
            new PeerException(PeerException.Reason.REFUSED, server + " isn't there"))
        : CompletableFuture.completedFuture(Json.bytes(answer.apply(request)));
  }

  @Override
  public void serve(String topic, Handler handler) {
    handlers.put(topic, handler);
  }
}
