package io.sandrift.deploy.devices;

import io.sandrift.volume.text.Words;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Overwrites a whole device with zeros, which takes a large hard disk a day. It works from the end
 * to the start, and notes its progress in the first block, until formatting replaces that. So an
 * interrupted device never looks blank, and the next run continues there. One thread at a time.
 *
 * <p>It keeps the device open. Other commands then find it in use, and Linux gives its name to no
 * other drive.
 */
final class DeviceZeroing implements Closeable {
  private static final long STEP_BYTES = 4L << 30;
  private static final Duration STEP_TIMEOUT = Duration.ofHours(1);
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

  /** These take a hard disk about ten seconds. */
  private static final int SAMPLES = 1024;

  private static final int BLOCK_BYTES = 4096;
  private static final String NOTE = "Sandrift erases this device, format 1: %d of %d bytes left\n";
  private static final Pattern NOTE_FORM = Pattern.compile(NOTE.replace("%d", "(\\d{1,18})"));

  private final DiskPrograms tools;
  private final Device device;
  private final RandomAccessFile file;

  /** Opens a device whose signatures are wiped. */
  DeviceZeroing(DiskPrograms tools, Device device) throws IOException {
    this.tools = tools;
    this.device = device;
    this.file = new RandomAccessFile(device.path(), "rw");
  }

  /** Whether samples from all over a device have anything but zeros. */
  static boolean findsData(Device device) throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    try (RandomAccessFile file = new RandomAccessFile(device.path(), "r")) {
      for (int i = 0; i < SAMPLES; i++) {
        file.seek(device.bytes() / BLOCK_BYTES / SAMPLES * BLOCK_BYTES * i);
        file.readFully(block);
        if (!Arrays.equals(block, new byte[BLOCK_BYTES])) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * @param progress takes a line now and then
   */
  void run(Consumer<String> progress) throws IOException {
    // A device with a signature was used again after any note was made.
    long total = device.signatures().isEmpty() ? notedBytesLeft() : device.bytes();
    long began = System.nanoTime();
    long reported = began;
    note(total);
    for (long left = total; left > BLOCK_BYTES; ) {
      long from = Math.max(BLOCK_BYTES, (left - 1) / STEP_BYTES * STEP_BYTES);
      zero(from, left - from);
      if (notedBytesLeft() != left) {
        throw new IOException("another program has written to " + device + "; check what uses it");
      }
      left = from;
      note(left);
      long now = System.nanoTime();
      if (now - reported >= REPORT_INTERVAL.toNanos()) {
        reported = now;
        Duration rest = Duration.ofNanos((long) ((double) (now - began) * left / (total - left)));
        progress.accept(
            "%s: %d %% overwritten, about %s left."
                .formatted(device.path(), 100 - left * 100 / device.bytes(), Words.rounded(rest)));
      }
    }
  }

  /** All of them if there is no note. */
  private long notedBytesLeft() throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    file.seek(0);
    file.readFully(block);
    Matcher note = NOTE_FORM.matcher(new String(block, StandardCharsets.US_ASCII));
    return note.lookingAt() && Long.parseLong(note.group(2)) == device.bytes()
        ? Math.min(device.bytes(), Long.parseLong(note.group(1)))
        : device.bytes();
  }

  private void note(long left) throws IOException {
    String text = String.format(Locale.ROOT, NOTE, left, device.bytes());
    file.getFD().sync(); // the zeros that the note confirms
    file.seek(0);
    file.write(Arrays.copyOf(text.getBytes(StandardCharsets.US_ASCII), BLOCK_BYTES));
    file.getFD().sync();
  }

  /**
   * A plain discard may leave the data readable. A hole may not: Linux makes it only where the
   * drive guarantees zeros, and that takes no time.
   */
  private void zero(long offset, long length) throws IOException {
    String from = "--offset=" + offset;
    String bytes = "--length=" + length;
    List<String> punch = List.of("fallocate", "--punch-hole", from, bytes, device.path());
    if (tools.attempt(STEP_TIMEOUT, punch).exitCode() != 0) {
      tools.run(STEP_TIMEOUT, List.of("blkdiscard", "--zeroout", from, bytes, device.path()));
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
