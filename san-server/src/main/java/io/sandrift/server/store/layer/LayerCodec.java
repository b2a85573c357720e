package io.sandrift.server.store.layer;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes and decodes a {@link Layer} as the value of its index record.
 *
 * <pre>
 *   count (2), and for each patch: grain (1) slot + 1 (4) zeroed (2) held (2)
 *   then, for each generation with pending blocks:
 *   generation (8) count (2), and for each grain: grain (1) zeroed (2) held (2)
 * </pre>
 */
public final class LayerCodec {

  private LayerCodec() {}

  public static byte[] encode(Layer layer) {
    int grains = layer.grains();
    ByteBuffer out =
        ByteBuffer.allocate(2 + 9 * grains + layer.pending().size() * (10 + 5 * grains));
    out.position(2);
    for (int grain = 0; grain < grains; grain++) {
      if (layer.has(grain)) {
        out.put((byte) grain).putLong(layer.patch(grain).packed());
      }
    }
    out.putShort(0, (short) ((out.position() - 2) / 9));
    for (Layer.Pending pending : layer.pending()) {
      int start = out.putLong(pending.generation).putShort((short) 0).position();
      for (int grain = 0; grain < grains; grain++) {
        if (pending.masks[grain] != 0) {
          out.put((byte) grain).putInt(pending.masks[grain]);
        }
      }
      out.putShort(start - 2, (short) ((out.position() - start) / 5));
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  /**
   * @throws IllegalArgumentException if that is no layer of a unit with so many grains
   */
  public static Layer decode(LayerKey key, byte[] value, int grains) {
    try {
      ByteBuffer in = ByteBuffer.wrap(value);
      long[] patches = new long[grains];
      for (int left = in.getChar(); left > 0; left--) {
        patches[grain(in, grains)] = Patch.unpack(in.getLong()).packed();
      }
      List<Layer.Pending> pending = new ArrayList<>(1);
      while (in.hasRemaining()) {
        long generation = in.getLong();
        int[] masks = new int[grains];
        for (int left = in.getChar(); left > 0; left--) {
          masks[grain(in, grains)] = in.getInt();
        }
        pending.add(new Layer.Pending(generation, masks));
      }
      return new Layer(key, patches, pending);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a layer's record is too short", e);
    }
  }

  private static int grain(ByteBuffer in, int grains) {
    int grain = Byte.toUnsignedInt(in.get());
    if (grain >= grains) {
      throw new IllegalArgumentException("a layer names grain " + grain + " of " + grains);
    }
    return grain;
  }
}
