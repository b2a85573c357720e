package io.sandrift.deploy.devices;

import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Overwrites a whole device with zeros, which takes a large hard disk a day. It works from the end
 * to the start, and notes its progress in the first block. So an interrupted device never looks
 * blank, and the next run continues there.
 */
record DeviceZeroing(DiskPrograms tools, Device device) {
  private static final long STEP_BYTES = 4L << 30;
  private static final Duration STEP_TIMEOUT = Duration.ofHours(1);
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

  private static final int NOTE_BYTES = 4096;
  private static final String NOTE = "Sandrift erases this device, format 1: %d of %d bytes left\n";
  private static final Pattern NOTE_FORM = Pattern.compile(NOTE.replace("%d", "(\\d{1,18})"));

  /**
   * Runs once the device's signatures are wiped.
   *
   * @param progress takes a line now and then
   */
  void run(Consumer<String> progress) throws IOException {
    long total = bytesLeft();
    long began = System.nanoTime();
    long reported = began;
    for (long left = total; left > 0; ) {
      note(left);
      // The last step is short, so that its interruption leaves no data without the note.
      long from =
          left <= NOTE_BYTES ? 0 : Math.max(NOTE_BYTES, (left - 1) / STEP_BYTES * STEP_BYTES);
      zero(from, left - from);
      left = from;
      long now = System.nanoTime();
      if (left > 0 && now - reported >= REPORT_INTERVAL.toNanos()) {
        reported = now;
        Duration rest = Duration.ofNanos((long) ((double) (now - began) * left / (total - left)));
        progress.accept(
            "%s: %d %% overwritten, about %s left."
                .formatted(device.path(), 100 - left * 100 / device.bytes(), Words.rounded(rest)));
      }
    }
  }

  /** A device with a signature was used again after the note was made. */
  private long bytesLeft() throws IOException {
    byte[] block = new byte[NOTE_BYTES];
    try (RandomAccessFile file = new RandomAccessFile(device.path(), "r")) {
      file.readFully(block);
    }
    Matcher note = NOTE_FORM.matcher(new String(block, StandardCharsets.US_ASCII));
    return device.signatures().isEmpty()
            && note.lookingAt()
            && Long.parseLong(note.group(2)) == device.bytes()
        ? Math.min(device.bytes(), Long.parseLong(note.group(1)))
        : device.bytes();
  }

  private void note(long left) throws IOException {
    byte[] text = NOTE.formatted(left, device.bytes()).getBytes(StandardCharsets.US_ASCII);
    try (RandomAccessFile file = new RandomAccessFile(device.path(), "rw")) {
      file.getFD().sync(); // the zeros that the note confirms
      file.write(Arrays.copyOf(text, NOTE_BYTES));
      file.getFD().sync();
    }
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
}
