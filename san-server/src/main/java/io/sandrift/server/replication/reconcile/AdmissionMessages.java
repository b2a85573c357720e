package io.sandrift.server.replication.reconcile;

import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.space.SpaceAdmission;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The request and response with which a primary asks another server to accept new replicas. Servers
 * of 0.5 ignore the admission terms at the end of a request, and their response omits the free
 * space for rebuilds.
 */
final class AdmissionMessages {

  static final Topic<byte[], byte[]> TOPIC = Topic.binary("replicas.admit");

  private static final int TRANSFER_BYTES = 2 * Long.BYTES + 3;
  private static final List<SpaceAdmission> TERMS =
      List.of(SpaceAdmission.BALANCE, SpaceAdmission.REBUILD, SpaceAdmission.NEED);

  private AdmissionMessages() {}

  /**
   * All current and desired transfers from one primary to one server. Replaces the primary's
   * previous request.
   */
  record Request(List<Transfer> inFlight, List<Transfer> wished, boolean hasTerms) {

    Request(List<Transfer> inFlight, List<Transfer> wished) {
      this(inFlight, wished, true);
    }

    byte[] encode() {
      ByteBuffer out =
          ByteBuffer.allocate(
              2 * Integer.BYTES + 1 + (inFlight.size() + wished.size()) * TRANSFER_BYTES);
      for (List<Transfer> transfers : List.of(inFlight, wished)) {
        out.putInt(transfers.size());
        transfers.forEach(
            each ->
                out.putLong(each.bytes())
                    .put((byte) (each.isUrgent() ? 1 : 0))
                    .put((byte) (each.isSmall() ? 1 : 0)));
      }
      out.put((byte) 1); // so that even an empty request shows that it has terms
      for (List<Transfer> transfers : List.of(inFlight, wished)) {
        transfers.forEach(
            each -> out.put((byte) TERMS.indexOf(each.terms())).putLong(each.fullBytes()));
      }
      return out.array();
    }

    static Request decode(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      Request request =
          new Request(transfers(in), transfers(in), in.hasRemaining() && in.get() == 1);
      for (List<Transfer> transfers : List.of(request.inFlight, request.wished)) {
        if (request.hasTerms) {
          transfers.replaceAll(
              each ->
                  new Transfer(
                      each.bytes(),
                      each.isUrgent(),
                      each.isSmall(),
                      TERMS.get(in.get()),
                      in.getLong()));
        }
      }
      return request;
    }

    private static List<Transfer> transfers(ByteBuffer in) {
      List<Transfer> transfers = new ArrayList<>();
      for (int left = in.getInt(); left > 0; left--) {
        transfers.add(new Transfer(in.getLong(), in.get() != 0, in.get() != 0));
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
      ByteBuffer out = ByteBuffer.allocate((request.hasTerms ? 2 : 1) * Long.BYTES + bits.length);
      out.putLong(roomBytes).put(bits);
      return (request.hasTerms ? out.putLong(rebuildBytes) : out).array();
    }

    static Answer decode(byte[] bytes, Request request) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      long freeBytes = in.getLong();
      byte[] bits = new byte[Math.min(in.remaining(), bitBytes(request))];
      in.get(bits);
      return new Answer(
          freeBytes, in.hasRemaining() ? in.getLong() : freeBytes, BitSet.valueOf(bits));
    }

    private static int bitBytes(Request request) {
      return (request.wished.size() + Byte.SIZE - 1) / Byte.SIZE;
    }
  }
}
