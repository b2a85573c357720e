package io.sandrift.server.store.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The file system interface through which a store and the replicas' metadata do all file I/O. Tests
 * use an implementation that drops unsynced data, and runs out of space on demand.
 */
public interface FileLayer {

  /** A file holds this many bytes of slots. */
  long FILE_BYTES = 16L * 1024 * 1024 * 1024;

  /** Opens a file for reading and writing, and creates it if need be. */
  ExtentFile open(Path path) throws IOException;

  /**
   * Opens a file only for overwrites of whole pages past the page cache, from buffers that begin on
   * a page.
   *
   * @return null on a file system where an overwrite takes new space
   */
  default @Nullable ExtentFile openInPlace(Path path) throws IOException {
    return open(path);
  }

  /** How long a file is, or -1 if there is none. */
  long length(Path path) throws IOException;

  /** Cuts a file to no length, durably, if there is one. */
  default void empty(Path path) throws IOException {
    if (length(path) > 0) {
      try (ExtentFile file = open(path)) {
        file.truncate(0);
        file.sync();
      }
    }
  }

  /** How many bytes can still be written to the file system of {@code directory}. */
  long usableBytes(Path directory) throws IOException;

  /** Changes with each boot of the machine; empty if that can't be told. */
  default String bootId() {
    return BootId.current();
  }

  /** Changes when the directory's file system is mounted anew; empty if that can't be told. */
  default String mountId(Path directory) {
    return "";
  }

  /**
   * Whether the kernel has failed to write data to this file's file system, and has told no program
   * yet; false if that can't be told. Syncs the file system.
   */
  default boolean takeWriteFailure(Path file) {
    return false;
  }

  /**
   * Whether the kernel holds an unreported write error for any file beneath a directory, and clears
   * all such errors. Linux keeps one for each file, and gives it to the next sync of any process.
   */
  default boolean takeFileErrors(Path directory) throws IOException {
    return false;
  }

  /**
   * Waits before a start reads a bad sector again, which it would otherwise declare lost.
   *
   * @param waited since that start has met the first such sector
   * @return false if the start has waited long enough
   */
  default boolean awaitBadSectors(Duration waited) {
    return false;
  }

  /**
   * One file. Its methods may be called by several threads at once; no thread that calls them may
   * be interrupted.
   */
  interface ExtentFile extends Closeable {

    /**
     * Fills the buffer from {@code position} on; what lies behind the end of the file reads as
     * zeros.
     */
    void read(ByteBuffer destination, long position) throws IOException;

    /**
     * The same, but from the disk and not from the page cache. Linux first writes the dirty pages
     * of the range. Only this read shows what the disk holds, and which blocks it can't read.
     */
    default void readFromDisk(ByteBuffer destination, long position) throws IOException {
      read(destination, position);
    }

    /**
     * As {@link #read}, but asks the disk for just this range if that fails. The page cache reads
     * large folios, and one bad sector fails every read of its folio.
     */
    default void readBesideBadSectors(ByteBuffer destination, long position) throws IOException {
      int start = destination.position();
      try {
        read(destination, position);
      } catch (IOException e) {
        readFromDisk(destination.position(start), position);
      }
    }

    /**
     * As {@link #read}, unless that is known to need the disk.
     *
     * @return false if {@link #read} has to do it; the buffer's position and bytes are then
     *     undefined
     */
    default boolean readCached(ByteBuffer destination, long position) throws IOException {
      read(destination, position);
      return true;
    }

    /** The descriptor for an {@link AioQueue}, or -1. */
    default int directDescriptor() {
      return -1;
    }

    /**
     * Writes all of the buffer at {@code position}. After a failure the buffer tells how far it
     * came.
     */
    void write(ByteBuffer source, long position) throws IOException;

    /** Writes and makes that durable, if possible without waiting for the rest of the file. */
    default void writeDurably(ByteBuffer source, long position) throws IOException {
      write(source, position);
      sync();
    }

    /**
     * Begins a durable write of a file that is {@linkplain #openInPlace open in place}, in a call
     * of an event loop. The file must stay open until the write has ended.
     *
     * @return completes on the loop: with false if the write has to be repeated in the usual way,
     *     and with an IOException if the disk has failed it
     */
    default CompletableFuture<Boolean> beginDurableWrite(ByteBuffer pages, long position) {
      return CompletableFuture.completedFuture(false);
    }

    /** Whether a part surely has no blocks at all. */
    default boolean isHole(long position, long length) throws IOException {
      return position >= size();
    }

    /**
     * As {@link #isHole}, but false where the answer could wait for a sync. For writes and trims.
     */
    default boolean isKnownHole(long position, long length) throws IOException {
      return isHole(position, length);
    }

    /** Where the first bytes from a position on are that may take space, or -1. */
    default long nextData(long position) throws IOException {
      return position < size() ? position : -1;
    }

    /** Where those bytes end. */
    default long nextHole(long position) throws IOException {
      return size();
    }

    /**
     * Makes a part read as zeros, and gives its blocks back to the file system. Like a write, this
     * is durable after a sync only.
     *
     * @return false where that can't be done; then nothing has changed
     */
    boolean punch(long position, long length) throws IOException;

    /**
     * Whether a part surely has all its blocks, so that writing there takes no space. May take as
     * long as a write.
     */
    boolean isSolid(long position, long length) throws IOException;

    /** Begins to hand a part to the disk, where the system can do that. Makes nothing durable. */
    default void startWriteback(long position, long length) throws IOException {}

    /** Asks the system to fetch a part into its cache, or to drop it from there. Only a hint. */
    default void advise(long position, long length, boolean isNeeded) {}

    /** Waits until the disk has taken it. */
    default void awaitWriteback(long position, long length) throws IOException {}

    /** Makes all that was written durable. */
    void sync() throws IOException;

    /** Makes a part durable, if possible without the rest. One thread at a time calls it. */
    default void sync(long position, long length) throws IOException {
      sync();
    }

    long size() throws IOException;

    /**
     * Cuts the file off; what is written behind {@code size} later follows a hole that reads as
     * zeros.
     */
    void truncate(long size) throws IOException;
  }
}
