package io.sandrift.volume.partition;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.sandrift.load.membership.ServerId;
import java.io.IOException;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses the entries of one partition map for {@link PartitionMapJson}. A starting server reads all
 * maps, so equal entries are deduplicated while they are parsed, and each distinct entry is built
 * only once.
 */
final class PartitionStateParser {

  /** An entry's numbers: the epoch, each of its two lists after its length, and 1 if blank. */
  private static final class Row {
    long[] numbers;
    int size;
    @Nullable PartitionState entry;

    Row(long[] numbers, int size) {
      this.numbers = numbers;
      this.size = size;
    }

    void add(long number) {
      if (size == numbers.length) {
        numbers = Arrays.copyOf(numbers, 2 * size);
      }
      numbers[size++] = number;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Row row && Arrays.equals(numbers, 0, size, row.numbers, 0, row.size);
    }

    @Override
    public int hashCode() {
      long hash = 0;
      for (int i = 0; i < size; i++) {
        hash = 31 * hash + numbers[i];
      }
      return Long.hashCode(hash);
    }
  }

  /** The initial capacity, enough for the numbers of an entry with three replicas. */
  private static final int USUAL_ROW = 11;

  private final Row current = new Row(new long[USUAL_ROW], 0);
  private final Map<Row, Row> distinct = new HashMap<>();
  private final List<Row> rows = new ArrayList<>();

  /** Reads the array whose start the parser is at. */
  void read(JsonParser parser) throws IOException {
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      readRow(parser);
      Row row = distinct.get(current);
      if (row == null) {
        row = new Row(Arrays.copyOf(current.numbers, current.size), current.size);
        distinct.put(row, row);
      }
      rows.add(row);
    }
  }

  /**
   * @param servers the servers that the rows refer to by number
   */
  List<PartitionState> entries(List<ServerId> servers) {
    List<PartitionState> entries = new ArrayList<>(rows.size());
    for (Row row : rows) {
      if (row.entry == null) {
        LongBuffer numbers = LongBuffer.wrap(row.numbers);
        row.entry =
            new PartitionState(
                numbers.get(),
                referenced(numbers, servers),
                referenced(numbers, servers),
                numbers.get() == 1);
      }
      entries.add(row.entry);
    }
    return entries;
  }

  private void readRow(JsonParser parser) throws IOException {
    expect(JsonToken.START_ARRAY, parser.currentToken());
    expect(JsonToken.VALUE_NUMBER_INT, parser.nextToken());
    current.size = 0;
    current.add(parser.getLongValue());
    readList(parser);
    readList(parser);
    JsonToken next = parser.nextToken();
    current.add(next == JsonToken.VALUE_TRUE ? 1 : 0);
    // A newer version may add to an entry.
    for (; next != JsonToken.END_ARRAY; next = parser.nextToken()) {
      parser.skipChildren();
    }
  }

  private void readList(JsonParser parser) throws IOException {
    expect(JsonToken.START_ARRAY, parser.nextToken());
    int lengthAt = current.size;
    current.add(0);
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      current.add(parser.getIntValue());
      current.numbers[lengthAt]++;
    }
  }

  private static List<ServerId> referenced(LongBuffer numbers, List<ServerId> servers) {
    ServerId[] referenced = new ServerId[(int) numbers.get()];
    for (int i = 0; i < referenced.length; i++) {
      referenced[i] = servers.get((int) numbers.get());
    }
    return List.of(referenced);
  }

  static void expect(JsonToken wanted, @Nullable JsonToken found) {
    if (found != wanted) {
      throw new IllegalArgumentException("expected " + wanted + ", found " + found);
    }
  }
}
