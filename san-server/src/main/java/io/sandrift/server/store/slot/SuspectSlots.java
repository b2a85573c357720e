package io.sandrift.server.store.slot;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.TextChecksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable record of a pool's slots that may have a sector which can't be written. A new owner
 * of such a slot would fail the disk again. A failed sync doesn't tell which sector it was, so all
 * slots with unsynced changes become <em>suspect</em>. Each is tested before it is reused, and is
 * <em>retired</em> if it fails. Safe for all threads.
 *
 * <pre>
 *   format 1
 *   suspect FIRST END      a run of slots
 *   retired FIRST END
 *   checksum CRC32C        of the lines before it
 * </pre>
 *
 * <p>No data depend on the record. One that is damaged or can't be written costs another failed
 * sync, which records the slots again. Releases up to 0.8 ignore the file.
 */
final class SuspectSlots {
  private static final Logger LOG = LoggerFactory.getLogger(SuspectSlots.class);

  private static final String FORMAT = "format 1\n";
  private static final String CHECKSUM = "checksum ";
  private static final Pattern RUN = Pattern.compile("(suspect|retired) (\\d+) (\\d+)\n");
  private static final int PAGE_BYTES = 4096;
  private static final int MAX_BYTES = 16 << 20;

  private final FileLayer layer;
  private final Path path;

  // Guarded by this.
  private final BitSet suspect = new BitSet(0);
  private final BitSet retired = new BitSet(0);
  private boolean isChanged;

  SuspectSlots(FileLayer layer, Path path) {
    this.layer = layer;
    this.path = path;
  }

  /** Reads what earlier runs have recorded. */
  synchronized void load() {
    try {
      long length = layer.length(path);
      if (length > 0) {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(length, MAX_BYTES));
        try (FileLayer.ExtentFile file = layer.open(path)) {
          file.read(bytes, 0);
        }
        parse(new String(bytes.array(), StandardCharsets.US_ASCII));
      }
    } catch (IOException e) {
      LOG.warn("{} is ignored, so slots with bad sectors may be used again", path, e);
    }
  }

  private void parse(String text) throws IOException {
    String content = text.substring(0, Math.max(0, text.indexOf(CHECKSUM)));
    if (!content.startsWith(FORMAT) || !text.startsWith(withChecksum(content))) {
      throw new IOException("it is damaged, or of a newer format");
    }
    for (Matcher run = RUN.matcher(content); run.find(); ) {
      (run.group(1).equals("suspect") ? suspect : retired)
          .set(Integer.parseInt(run.group(2)), Integer.parseInt(run.group(3)));
    }
  }

  /** No slot from this one on is suspect or retired. */
  synchronized int limit() {
    return Math.max(suspect.length(), retired.length());
  }

  synchronized BitSet retired() {
    return (BitSet) retired.clone();
  }

  /** The first suspect slot from this one on, or -1. */
  synchronized int next(int from) {
    return suspect.nextSetBit(from);
  }

  synchronized void add(int first, int end) {
    suspect.set(first, end);
    suspect.andNot(retired);
    isChanged = true;
  }

  synchronized void noteTested(int slot, boolean isSound) {
    suspect.clear(slot);
    retired.set(slot, !isSound);
    isChanged = true;
  }

  /** Makes the changes durable, if the disk allows that. */
  synchronized void save() {
    if (!isChanged) {
      return;
    }
    byte[] text =
        withChecksum(FORMAT + linesOf("suspect", suspect) + linesOf("retired", retired))
            .getBytes(StandardCharsets.US_ASCII);
    // Whole pages bypass the page cache, so that a failure here counts as no failed writeback.
    ByteBuffer pages = ByteBuffer.allocate((text.length / PAGE_BYTES + 1) * PAGE_BYTES);
    try (FileLayer.ExtentFile file = layer.open(path)) {
      file.writeDurably(pages.put(0, text), 0);
      isChanged = false;
    } catch (IOException e) {
      LOG.warn("{} can't be written, so slots with bad sectors may be used again", path, e);
    }
  }

  private static String linesOf(String kind, BitSet slots) {
    StringBuilder lines = new StringBuilder();
    for (int first = slots.nextSetBit(0); first >= 0; ) {
      int end = slots.nextClearBit(first);
      lines.append(kind).append(' ').append(first).append(' ').append(end).append('\n');
      first = slots.nextSetBit(end);
    }
    return lines.toString();
  }

  private static String withChecksum(String content) {
    return content + CHECKSUM + TextChecksum.of(content) + "\n";
  }
}
