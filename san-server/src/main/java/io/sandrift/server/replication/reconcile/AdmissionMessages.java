package io.sandrift.server.replication.reconcile;

import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.space.SpaceAdmission;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** The request and response with which a primary asks another server to accept new replicas. */
final class AdmissionMessages {

  static final Topic<byte[], byte[]> TOPIC = Topic.binary("replicas.admit");

  // A request has two counted lists of sizes, one byte, and then the terms of all transfers.
  private static final int FIXED_BYTES = 2 * Integer.BYTES + 1;
  private static final int SIZE_BYTES = Long.BYTES + 2;
  private static final int TERMS_BYTES = 1 + Long.BYTES;

  private static final List<SpaceAdmission> TERMS =
      List.of(SpaceAdmission.BALANCE, SpaceAdmission.REBUILD, SpaceAdmission.NEED);

  private AdmissionMessages() {}

  /**
   * All current and desired transfers from one primary to one server. Replaces the primary's
   * previous request.
   */
  record Request(List<Transfer> inFlight, List<Transfer> wished) {

    byte[] encode() {
      ByteBuffer out =
          ByteBuffer.allocate(
              FIXED_BYTES + (inFlight.size() + wished.size()) * (SIZE_BYTES + TERMS_BYTES));
      for (List<Transfer> transfers : List.of(inFlight, wished)) {
        out.putInt(transfers.size());
        transfers.forEach(
            each ->
                out.putLong(each.bytes())
                    .put((byte) (each.isUrgent() ? 1 : 0))
                    .put((byte) (each.isSmall() ? 1 : 0)));
      }
      out.put((byte) 1); // release 0.8 reads the terms only after this byte
      for (List<Transfer> transfers : List.of(inFlight, wished)) {
        transfers.forEach(
            each -> out.put((byte) TERMS.indexOf(each.terms())).putLong(each.fullBytes()));
      }
      return out.array();
    }

    static Request decode(byte[] bytes) {
      ByteBuffer sizes = ByteBuffer.wrap(bytes);
      int count = (bytes.length - FIXED_BYTES) / (SIZE_BYTES + TERMS_BYTES);
      ByteBuffer terms = ByteBuffer.wrap(bytes).position(FIXED_BYTES + count * SIZE_BYTES);
      return new Request(transfers(sizes, terms), transfers(sizes, terms));
    }

    private static List<Transfer> transfers(ByteBuffer sizes, ByteBuffer terms) {
      List<Transfer> transfers = new ArrayList<>();
      for (int left = sizes.getInt(); left > 0; left--) {
        transfers.add(
            new Transfer(
                sizes.getLong(),
                sizes.get() != 0,
                sizes.get() != 0,
                TERMS.get(terms.get()),
                terms.getLong()));
      }
      return transfers;
    }
  }

  /**
   * The response: which of the desired transfers may begin.
   *
   * @param roomBytes the server's free space beyond its reserve
   * @param rebuildBytes the part of that which rebuilds may take
   * @param admitted by their index in the request
   */
  record Answer(long roomBytes, long rebuildBytes, BitSet admitted) {

    long freeBytes(SpaceAdmission terms) {
      return terms == SpaceAdmission.NEED ? roomBytes : rebuildBytes;
    }

    byte[] encode(Request request) {
      byte[] bits = Arrays.copyOf(admitted.toByteArray(), bitBytes(request));
      return ByteBuffer.allocate(2 * Long.BYTES + bits.length)
          .putLong(roomBytes)
          .put(bits)
          .putLong(rebuildBytes)
          .array();
    }

    static Answer decode(byte[] bytes, Request request) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      long freeBytes = in.getLong();
      byte[] bits = new byte[bitBytes(request)];
      in.get(bits);
      return new Answer(freeBytes, in.getLong(), BitSet.valueOf(bits));
    }

    private static int bitBytes(Request request) {
      return (request.wished.size() + Byte.SIZE - 1) / Byte.SIZE;
    }
  }
}
