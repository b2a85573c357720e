package io.sandrift.server.store.log;

import io.sandrift.server.store.file.BadSectors;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.server.store.log.LogHeader.State;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads the write log after a crash, and distinguishes its normal end from damage. Used by one
 * thread.
 *
 * <p>Only one batch is written at a time, so a power cut can tear only the last one, which was
 * never acknowledged. Each batch records the checksum of the old page that followed it. So the last
 * complete batch must be followed either by that old page, or by a torn batch and then the old page
 * that the torn batch records. Anything else is damage.
 *
 * <pre>
 *   whole  whole  old          the end
 *   whole  torn   old          the end
 *   whole  noise               damage
 *   whole  torn   noise        damage: another batch has followed, so this one was acknowledged
 * </pre>
 */
public final class LogReader {
  /** Takes a write's data, which it borrows. */
  public interface Replay {
    void write(LogRecord record, ByteBuffer data) throws IOException;
  }

  private final ExtentFile file;
  private final ReadAhead fromDisk;
  private final OverwriteNotices overwrites = new OverwriteNotices();
  private final BadSectors badSectors;
  private final LogHeader header;
  private final LogBatch batch = new LogBatch();
  private final List<Long> positions = new ArrayList<>();
  private final List<LogRecord> records = new ArrayList<>();
  private final Set<Long> revoked = new HashSet<>();
  private boolean isDamaged;
  private boolean hasLostWrite;

  /** Reads the whole ring. The caller closes the file. */
  public LogReader(ExtentFile file, BadSectors badSectors) throws IOException {
    this.badSectors = badSectors;
    this.file = file;
    file.sync(); // a killed process may have left a batch in the drive's cache
    this.fromDisk = new ReadAhead(file);
    LogHeader found = LogHeader.read(file, badSectors);
    this.header = found != null ? found : new LogHeader(0, 0, 0, State.DAMAGED, 0);
    this.isDamaged = header.isDamaged() || file.size() < LogHeader.fileBytes(header.ringBytes());
    scan();
  }

  private void scan() throws IOException {
    long expected = header.tail();
    int expectedSum = header.tailSum();
    for (long at = expected; at < header.tail() + header.ringBytes(); ) {
      // Behind the end of an undamaged log, a bad sector costs nothing.
      boolean isRead = (at == expected || isDamaged) ? read(at) : badSectors.attempt(readingOf(at));
      if (isRead && batch.isIntact(header, at)) {
        isDamaged |= at != expected;
        positions.add(at);
        batch.forEach((number, record, data) -> note(number, record), revoked::add);
        expected = header.after(at, batch.length());
        expectedSum = batch.nextChecksum();
        at = expected;
      } else {
        isDamaged = isDamaged || (at == expected && !(isRead && isEnd(at, expectedSum)));
        at += LogHeader.PAGE_BYTES;
      }
    }
  }

  private void note(long number, LogRecord record) {
    if (record.isNotice()) {
      overwrites.add(number, record);
    } else {
      records.add(record);
    }
  }

  /** Judges what was just read, which isn't a whole batch. */
  private boolean isEnd(long position, int oldSum) throws IOException {
    if (!batch.begins(header, position)) {
      return batch.hasChecksum(oldSum);
    }
    int nextSum = batch.nextChecksum();
    return read(header.after(position, batch.length())) && batch.hasChecksum(nextSum);
  }

  /** Returns false for a bad sector. */
  private boolean read(long position) throws IOException {
    return badSectors.attemptUntilTimeout(readingOf(position));
  }

  private BadSectors.Access readingOf(long position) {
    return () -> batch.read(fromDisk, header, position);
  }

  /** Whether records may be missing. */
  public boolean isDamaged() {
    return isDamaged;
  }

  /** All records that could be read, the revoked ones too. */
  public List<LogRecord> records() {
    return records;
  }

  /**
   * Hands over the writes that the store may lack, oldest first.
   *
   * @param hasLostCache if not, the parts that the page cache has newer data for are left out
   */
  public void replay(Replay store, boolean hasLostCache) throws IOException {
    for (long position : header.isLive() ? positions : List.<Long>of()) {
      if (!read(position) || !batch.isIntact(header, position)) {
        throw new IOException("the write log gives other bytes at each reading; check the disk");
      }
      batch.forEach(
          (number, record, data) -> {
            if (!record.isNotice() && !revoked.contains(number)) {
              for (LogRecord part : hasLostCache ? List.of(record) : remainsOf(number, record)) {
                store.write(part, data.slice(part.offset() - record.offset(), part.length()));
              }
            }
          },
          number -> {});
    }
  }

  /** An old or damaged log doesn't tell which writes were overwritten, so none is repeated. */
  private List<LogRecord> remainsOf(long number, LogRecord write) {
    return header.isOfOldFormat() || isDamaged ? List.of() : overwrites.remainsOf(number, write);
  }

  /** Whether the store may lack some of the records' writes, or have them unsynced. */
  public boolean isLive() {
    return header.isLive();
  }

  /** To be called before the replay continues: the next replay might not notice the loss. */
  public void noteLostWrite() throws IOException {
    if (!hasLostWrite) {
      setState(State.LIVE_AND_DAMAGED);
      hasLostWrite = true;
      isDamaged = true;
    }
  }

  /** To be called once the writes are durable in the store, and before it takes new ones. */
  public void noteReplayed() throws IOException {
    if (header.isLive()) {
      setState(isDamaged ? State.DAMAGED : State.REPLAYED);
    }
  }

  private void setState(State state) throws IOException {
    new LogHeader(
            header.salt(),
            header.ringBytes(),
            header.tail(),
            state,
            header.tailSum(),
            header.isOfOldFormat())
        .writeAtStart(file, badSectors);
  }
}
