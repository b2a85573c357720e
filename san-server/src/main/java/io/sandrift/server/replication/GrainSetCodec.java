package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sandrift.server.replication.protocol.GrainSet;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Encodes and decodes a {@link GrainSet} (a set of 64 KiB ranges of a partition) as a deflated list
 * of runs, which must be a message's last field. Invalid input throws as in {@link WireFields}.
 */
final class GrainSetCodec {
  /** The grains of a 64 TiB partition, which is the largest. */
  private static final int MAX_GRAINS = 1 << 30;

  private GrainSetCodec() {}

  /** Writes the number of runs, then each one's distance from the last, and its length. */
  static void putRuns(ByteBuf out, GrainSet grains) {
    ByteBuf runs = Unpooled.buffer().writeInt(0);
    int[] end = {0};
    grains.forEachRun(
        (from, to) -> {
          runs.writeInt(from - end[0]).writeInt(to - from);
          end[0] = to;
        });
    runs.setInt(0, runs.readableBytes() / Long.BYTES);
    try (OutputStream deflating = new DeflaterOutputStream(new ByteBufOutputStream(out))) {
      deflating.write(ByteBufUtil.getBytes(runs));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static GrainSet runs(ByteBuf in) {
    try (DataInputStream runs = new DataInputStream(new BufferedInputStream(inflating(in)))) {
      GrainSet grains = new GrainSet();
      int end = 0;
      for (int left = runs.readInt(); left > 0; left--) {
        int gap = runs.readInt();
        int length = runs.readInt();
        if (gap < 0 || length < 1 || (long) end + gap + length > MAX_GRAINS) {
          throw new IllegalArgumentException("a run of grains that no partition has");
        }
        end += gap + length;
        grains.add(end - length, end);
      }
      if (runs.read() >= 0) {
        throw new IllegalArgumentException("more runs of grains than were announced");
      }
      return grains;
    } catch (IOException e) {
      throw new IllegalArgumentException("marks can't be read", e);
    }
  }

  private static InputStream inflating(ByteBuf in) {
    return new InflaterInputStream(new ByteBufInputStream(in));
  }
}
