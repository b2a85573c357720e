package io.sandrift.server.replication.reconcile;

import io.sandrift.server.net.peer.Feature;
import io.sandrift.server.net.peer.Topic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The messages between a primary and a server that is to get a new replica. */
final class AdmissionMessages {

  static final Topic<byte[], byte[]> TOPIC = Topic.binary("replicas.admit").since(Feature.REPLICAS);

  private static final int TRANSFER_BYTES = Long.BYTES + 2;

  private AdmissionMessages() {}

  /**
   * All current and desired transfers from one primary to one server. Replaces the primary's
   * previous request.
   */
  record Request(List<Transfer> underWay, List<Transfer> wished) {

    byte[] encode() {
      ByteBuffer out =
          ByteBuffer.allocate(
              2 * Integer.BYTES + (underWay.size() + wished.size()) * TRANSFER_BYTES);
      for (List<Transfer> transfers : List.of(underWay, wished)) {
        out.putInt(transfers.size());
        transfers.forEach(
            each ->
                out.putLong(each.bytes())
                    .put((byte) (each.isUrgent() ? 1 : 0))
                    .put((byte) (each.isSmall() ? 1 : 0)));
      }
      return out.array();
    }

    static Request decode(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      return new Request(transfers(in), transfers(in));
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
   * The desired transfers that may begin.
   *
   * @param roomBytes the server's free space beyond its reserve
   * @param admitted by their index in the request
   */
  record Answer(long roomBytes, BitSet admitted) {

    byte[] encode() {
      byte[] bits = admitted.toByteArray();
      return ByteBuffer.allocate(Long.BYTES + bits.length).putLong(roomBytes).put(bits).array();
    }

    static Answer decode(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      return new Answer(in.getLong(), BitSet.valueOf(in));
    }
  }
}
