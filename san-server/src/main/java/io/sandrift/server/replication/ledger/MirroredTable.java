package io.sandrift.server.replication.ledger;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A crash-safe table of fixed-length, checksummed rows, mirrored in two files. A commit writes and
 * syncs the first file, then the second. So a torn write leaves one intact copy, and damage to one
 * file doesn't bring an older row back. Rows are written in place, which needs no free space.
 *
 * <pre>
 *   a row   content (60 bytes, zeros if free), CRC-32C of store id, row number and content (4)
 *   row 0   format (4), number of rows (4)
 * </pre>
 *
 * <p>The checksum covers the store's id, so no row is ever mistaken for another store's. Only the
 * ledger's thread uses a table.
 */
final class MirroredTable {

  /** Stands for no row, as it is the header's number. */
  static final int NO_ROW = 0;

  /** The layout of all the ledger's files. Each begins with this number. */
  static final int FORMAT = 1;

  static final int ROW_BYTES = 64;

  private static final int CONTENT_BYTES = ROW_BYTES - Integer.BYTES;
  private static final int MIN_ROWS = 256;
  private static final int MAX_NEW_ROWS = 1 << 16;
  private static final int ROWS_PER_READ = 2048;
  private static final byte[] FREE = new byte[CONTENT_BYTES];
  private static final ByteBuffer FREE_CONTENT = ByteBuffer.wrap(FREE);

  private final String name;
  private final Copy first;
  private final Copy second;
  private final BitSet taken = new BitSet();
  private final Map<Integer, byte[]> changed = new TreeMap<>();
  private final CRC32C crc = new CRC32C();

  /** What a checksum covers: the store's id, then space for a row's number and content. */
  private final ByteBuffer covered;

  private int rows;

  /** Gets the rows in use at a start. */
  interface Reader {
    /**
     * @param content valid during the call
     */
    void row(int row, ByteBuffer content);
  }

  MirroredTable(String name, ExtentFile first, ExtentFile second, String storeId) {
    this.name = name;
    byte[] id = storeId.getBytes(StandardCharsets.UTF_8);
    this.covered = ByteBuffer.allocate(id.length + Integer.BYTES + CONTENT_BYTES).put(id);
    this.first = new Copy(first);
    this.second = new Copy(second);
  }

  /** An empty content, to be filled for {@link #put}. */
  static ByteBuffer content() {
    return ByteBuffer.allocate(CONTENT_BYTES);
  }

  /**
   * Must be called first. Writes nothing: the next commit repairs torn or damaged rows.
   *
   * @return false if rows may be lost, or the table is new
   */
  boolean read(Reader reader) throws IOException {
    // A killed process may have left a commit in the page cache only.
    first.file.sync();
    second.file.sync();
    byte[] header = reconcile(0, first.read(0), second.read(0));
    boolean isWhole = header != null;
    if (header == null) {
      rows =
          Math.max(MIN_ROWS, (int) (Math.max(first.file.size(), second.file.size()) / ROW_BYTES));
      changed.put(0, header(rows));
    } else {
      rows = rowsOf(ByteBuffer.wrap(header));
    }
    for (int from = 0; from < rows; from += ROWS_PER_READ) {
      isWhole &= read(from, reader);
    }
    return isWhole;
  }

  private boolean read(int from, Reader reader) throws IOException {
    byte[] a = first.read(from);
    byte[] b = second.read(from);
    boolean areEqual = Arrays.equals(a, b);
    ByteBuffer inPlace = ByteBuffer.wrap(a);
    boolean isWhole = true;
    for (int row = Math.max(1, from); row < Math.min(rows, from + ROWS_PER_READ); row++) {
      if (areEqual && isSealed(row, a)) {
        take(row, inPlace.limit(startOf(row) + CONTENT_BYTES).position(startOf(row)), reader);
        continue;
      }
      byte[] content = reconcile(row, a, b);
      if (content == null) {
        isWhole = false;
        changed.put(row, FREE);
      } else {
        take(row, ByteBuffer.wrap(content), reader);
      }
    }
    return isWhole;
  }

  private void take(int row, ByteBuffer content, Reader reader) {
    if (!content.equals(FREE_CONTENT)) {
      taken.set(row);
      reader.row(row, content);
    }
  }

  /** A free row, which stays free until it is {@link #put}. The files grow if there is none. */
  int freeRow() throws IOException {
    int row = taken.nextClearBit(1);
    if (row == rows) {
      grow();
    }
    return row;
  }

  /** Changes a row with the next commit. */
  void put(int row, ByteBuffer content) {
    byte[] bytes = new byte[CONTENT_BYTES];
    content.get(0, bytes);
    taken.set(row);
    changed.put(row, bytes);
  }

  /** Commits, with these rows erased. They are given out again only once that is durable. */
  void erase(Collection<Integer> erased) throws IOException {
    erased.forEach(row -> changed.put(row, FREE));
    commit();
    erased.forEach(taken::clear);
  }

  /** Makes all changes durable. After a failure the next commit takes them up again. */
  void commit() throws IOException {
    // A file that may be torn is made whole before the other one is put at risk.
    first.catchUp();
    second.catchUp();
    first.pending.putAll(changed);
    second.pending.putAll(changed);
    changed.clear();
    first.catchUp();
    second.catchUp();
  }

  private void grow() throws IOException {
    int more = Math.min(rows, MAX_NEW_ROWS);
    ByteBuffer free = ByteBuffer.allocate(more * ROW_BYTES);
    for (int row = rows; row < rows + more; row++) {
      free.put(sealed(row, FREE));
    }
    for (Copy copy : List.of(first, second)) {
      copy.file.write(free.clear(), (long) rows * ROW_BYTES);
      copy.file.sync();
    }
    rows += more;
    changed.put(0, header(rows));
  }

  /**
   * A row's content, or null if neither file has it. Records the writes needed to make the files
   * agree.
   */
  private byte @Nullable [] reconcile(int row, byte[] firstFile, byte[] secondFile) {
    byte[] a = contentOf(row, firstFile);
    byte[] b = contentOf(row, secondFile);
    if (a == null) {
      if (b != null) {
        first.pending.put(row, b);
      }
      return b;
    }
    if (b == null) {
      second.pending.put(row, a);
    } else if (!Arrays.equals(a, b)) {
      changed.put(row, a); // to both, as the first one's sync may have failed
    }
    return a;
  }

  private int rowsOf(ByteBuffer header) throws IOException {
    int format = header.getInt();
    if (format != FORMAT) {
      throw new IOException(
          name
              + ".a says format "
              + format
              + ", and this version of Sandrift knows format "
              + FORMAT
              + " only; start the version that wrote it, or a newer one");
    }
    return header.getInt();
  }

  private static byte[] header(int rows) {
    byte[] header = new byte[CONTENT_BYTES];
    ByteBuffer.wrap(header).putInt(FORMAT).putInt(rows);
    return header;
  }

  /**
   * @param file the part of it that was read together with that row
   */
  private byte @Nullable [] contentOf(int row, byte[] file) {
    return isSealed(row, file)
        ? Arrays.copyOfRange(file, startOf(row), startOf(row) + CONTENT_BYTES)
        : null;
  }

  private boolean isSealed(int row, byte[] file) {
    int start = startOf(row);
    return ByteBuffer.wrap(file).getInt(start + CONTENT_BYTES) == checksum(row, file, start);
  }

  private static int startOf(int row) {
    return row % ROWS_PER_READ * ROW_BYTES;
  }

  private byte[] sealed(int row, byte[] content) {
    byte[] sealed = Arrays.copyOf(content, ROW_BYTES);
    ByteBuffer.wrap(sealed).putInt(CONTENT_BYTES, checksum(row, content, 0));
    return sealed;
  }

  private int checksum(int row, byte[] bytes, int start) {
    int content = covered.capacity() - CONTENT_BYTES;
    covered.putInt(content - Integer.BYTES, row);
    System.arraycopy(bytes, start, covered.array(), content, CONTENT_BYTES);
    crc.reset();
    crc.update(covered.array());
    return (int) crc.getValue();
  }

  /** One of the two files, and the rows that it has yet to get. */
  private final class Copy {

    final ExtentFile file;
    final Map<Integer, byte[]> pending = new TreeMap<>();

    Copy(ExtentFile file) {
      this.file = file;
    }

    byte[] read(int fromRow) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(ROWS_PER_READ * ROW_BYTES);
      file.readBesideBadSectors(bytes, (long) fromRow * ROW_BYTES);
      return bytes.array();
    }

    void catchUp() throws IOException {
      if (pending.isEmpty()) {
        return;
      }
      // Neighbouring rows go in one write.
      ByteArrayOutputStream run = new ByteArrayOutputStream();
      for (Map.Entry<Integer, byte[]> row : pending.entrySet()) {
        run.writeBytes(sealed(row.getKey(), row.getValue()));
        int next = row.getKey() + 1;
        if (!pending.containsKey(next) || next % ROWS_PER_READ == 0) {
          file.write(ByteBuffer.wrap(run.toByteArray()), (long) next * ROW_BYTES - run.size());
          run.reset();
        }
      }
      file.sync();
      pending.clear();
    }
  }
}
