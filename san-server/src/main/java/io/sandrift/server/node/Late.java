package io.sandrift.server.node;

import java.util.Optional;

/**
 * Holds a part of the server that is created after another part that calls it. The earlier part
 * gets a constructor argument that reads the holder. Safe for all threads.
 *
 * <p>Only {@link LateParts} creates holders, so that the start fails if one stays empty.
 */
final class Late<T> {
  private final String name;
  private volatile Optional<T> value = Optional.empty();

  Late(String name) {
    this.name = name;
  }

  /** Fills the holder, which is possible once. Returns the part. */
  synchronized T set(T part) {
    if (value.isPresent()) {
      throw new IllegalStateException(name + " is connected twice");
    }
    value = Optional.of(part);
    return part;
  }

  /** Returns the part, for a caller that doesn't run before it exists. */
  T get() {
    return value.orElseThrow(() -> new IllegalStateException(name + " isn't connected yet"));
  }

  /** Returns the part, for a caller that also runs while the server starts; empty until then. */
  Optional<T> find() {
    return value;
  }

  String name() {
    return name;
  }
}
