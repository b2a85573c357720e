package io.sandrift.server.net.peer;

import io.sandrift.load.json.Json;
import java.io.IOException;
import java.util.function.Function;

/**
 * The name, protocol version and codecs of one remote procedure between servers. Released topics
 * keep their names and their encodings.
 *
 * @param name such as {@code distribution.reserve}
 * @param version of the peer protocol that both servers must speak
 * @param <Q> the request's type
 * @param <A> the response's type
 */
public record Topic<Q, A>(String name, int version, Codec<Q> question, Codec<A> answer) {

  /** The version of topics that all servers may be asked. */
  static final int ANY_VERSION = 0;

  /** Turns values into bytes and back. The decoder throws {@link PeerException} to refuse bytes. */
  public record Codec<T>(Function<T, byte[]> encoder, Function<byte[], T> decoder) {}

  /** A topic whose request and response are records in JSON. */
  public static <Q, A> Topic<Q, A> json(String name, Class<Q> question, Class<A> answer) {
    return new Topic<>(name, ANY_VERSION, json(question), json(answer));
  }

  /** A topic without content, or with a binary format of its own. */
  public static Topic<byte[], byte[]> binary(String name) {
    Codec<byte[]> unchanged = new Codec<>(Function.identity(), Function.identity());
    return new Topic<>(name, ANY_VERSION, unchanged, unchanged);
  }

  /**
   * This topic, for servers that have a feature. Calls to older ones fail with {@link
   * PeerException.Reason#OLDER_VERSION}.
   */
  public Topic<Q, A> since(Feature feature) {
    return new Topic<>(name, feature.version(), question, answer);
  }

  @Override
  public String toString() {
    return name;
  }

  private static <T> Codec<T> json(Class<T> type) {
    return new Codec<>(
        Json::bytes,
        bytes -> {
          try {
            return Json.read(bytes, type);
          } catch (IOException e) {
            throw new PeerException(
                PeerException.Reason.REFUSED, "no " + type.getSimpleName() + ": " + e.getMessage());
          }
        });
  }
}
