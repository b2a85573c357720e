package io.sandrift.volume.repartition;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Parses a repartition plan from JSON, token by token. The sender controls its length, so all
 * elements are counted, equal names are stored once, and unknown fields are skipped.
 */
final class PlanReader {

  /** More moves than fit into ZooKeeper, where a running plan is kept. */
  static final int MAX_MOVES = 100_000;

  /** The most servers for which a plan lists its effects. */
  static final int MAX_SERVERS = 10_000;

  private final JsonParser parser;
  private final Map<String, VolumeName> volumes = new HashMap<>();
  private final Map<String, VolumeId> ids = new HashMap<>();
  private final Map<String, ServerId> servers = new HashMap<>();

  private int format;
  private String purpose = "";
  private long leastBytes;
  private @Nullable List<Move> moves;
  private List<ServerEffect> effects = List.of();

  PlanReader(JsonParser parser) {
    this.parser = parser;
  }

  Plan read() throws IOException {
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      throw noPlan();
    }
    try {
      eachField(
          name -> {
            switch (name) {
              case "format" -> {
                format = integer(0);
                requireKnownFormat();
              }
              case "purpose" -> purpose = text();
              case "leastBytes" -> leastBytes = number(0);
              case "moves" -> moves = list("moves", MAX_MOVES, this::move);
              case "servers" -> effects = list("servers", MAX_SERVERS, this::effect);
              default -> parser.skipChildren();
            }
          });
      if (format < 1) {
        throw noPlan();
      }
      return new Plan(purpose, required("moves", moves), leastBytes, effects);
    } catch (UnknownPlanException e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("the plan can't be read: " + e.getMessage(), e);
    }
  }

  /** The input is so malformed that it can't be checked any further as a plan. */
  private static final class UnknownPlanException extends IllegalArgumentException {
    UnknownPlanException(String message) {
      super(message);
    }
  }

  private static UnknownPlanException noPlan() {
    return new UnknownPlanException(
        "this is no repartition plan; expected what 'sandrift repartition plan --save' writes");
  }

  private void requireKnownFormat() {
    if (format > PlanJson.FORMAT) {
      throw new UnknownPlanException(
          "the plan has format "
              + format
              + ", this version reads up to "
              + PlanJson.FORMAT
              + "; use the version that wrote it, or a newer one");
    }
  }

  private Move move() throws IOException {
    var read =
        new Object() {
          @Nullable VolumeName volume;
          @Nullable VolumeId id;
          @Nullable ServerId from;
          @Nullable ServerId to;
          int partition = -1;
          long bytes = -1;
        };
    eachField(
        name -> {
          switch (name) {
            case "volume" -> read.volume = once(volumes, VolumeName::new);
            case "volumeId" -> read.id = once(ids, VolumeId::parse);
            case "partition" -> read.partition = integer(-1);
            case "from" -> read.from = once(servers, ServerId::new);
            case "to" -> read.to = once(servers, ServerId::new);
            case "bytes" -> read.bytes = number(-1);
            default -> parser.skipChildren();
          }
        });
    return new Move(
        required("volume", read.volume),
        required("volumeId", read.id),
        read.partition,
        required("from", read.from),
        required("to", read.to),
        read.bytes);
  }

  private ServerEffect effect() throws IOException {
    var read =
        new Object() {
          @Nullable ServerId server;
          int partitionsBefore;
          int partitionsAfter;
          long usedBytesBefore;
          long usedBytesAfter;
          long capacityBytes;
          double pressureBefore;
          double pressureAfter;
        };
    eachField(
        name -> {
          switch (name) {
            case "server" -> read.server = once(servers, ServerId::new);
            case "partitionsBefore" -> read.partitionsBefore = integer(0);
            case "partitionsAfter" -> read.partitionsAfter = integer(0);
            case "usedBytesBefore" -> read.usedBytesBefore = number(0);
            case "usedBytesAfter" -> read.usedBytesAfter = number(0);
            case "capacityBytes" -> read.capacityBytes = number(0);
            case "pressureBefore" -> read.pressureBefore = fraction();
            case "pressureAfter" -> read.pressureAfter = fraction();
            default -> parser.skipChildren();
          }
        });
    return new ServerEffect(
        required("server", read.server),
        read.partitionsBefore,
        read.partitionsAfter,
        read.usedBytesBefore,
        read.usedBytesAfter,
        read.capacityBytes,
        read.pressureBefore,
        read.pressureAfter);
  }

  // ---- Tokens. Each of these begins at a value's first token, and ends at its last.

  private interface FieldReader {
    void read(String name) throws IOException;
  }

  private interface ElementReader<T> {
    T read() throws IOException;
  }

  private void eachField(FieldReader reader) throws IOException {
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      throw new IllegalArgumentException("expected an object, found " + parser.currentToken());
    }
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      parser.nextToken();
      reader.read(name);
    }
  }

  private <T> List<T> list(String name, int most, ElementReader<T> reader) throws IOException {
    if (parser.currentToken() != JsonToken.START_ARRAY) {
      throw new IllegalArgumentException("'" + name + "' is no list");
    }
    List<T> all = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      if (all.size() == most) {
        throw new IllegalArgumentException("'" + name + "' has more than " + most + " elements");
      }
      all.add(reader.read());
    }
    return all;
  }

  private String text() throws IOException {
    if (parser.currentToken().isScalarValue()) {
      return parser.getText();
    }
    parser.skipChildren();
    return "";
  }

  private int integer(int fallback) throws IOException {
    int value = parser.getValueAsInt(fallback);
    parser.skipChildren();
    return value;
  }

  private long number(long fallback) throws IOException {
    long value = parser.getValueAsLong(fallback);
    parser.skipChildren();
    return value;
  }

  private double fraction() throws IOException {
    double value = parser.getValueAsDouble(0);
    parser.skipChildren();
    return value;
  }

  /** Interns a name, so that repeats share one object. */
  private <T> T once(Map<String, T> known, Function<String, T> made) throws IOException {
    return known.computeIfAbsent(text(), made);
  }

  private static <T> T required(String name, @Nullable T value) {
    if (value == null) {
      throw new IllegalArgumentException("'" + name + "' is missing");
    }
    return value;
  }
}
