package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;

/**
 * A test stage that sets each request's partition map, as a {@link Route} does, and can change the
 * map at each flush.
 */
public final class ChangingMap implements Stage {

  private final Stage next;
  private PartitionMap map;
  private Runnable beforeFlush = () -> {};

  public ChangingMap(int partitions, Stage next) {
    PartitionState first = PartitionState.first(List.of(new ServerId("a")));
    this.map = new PartitionMap(VolumeId.random(), 0, Collections.nCopies(partitions, first));
    this.next = next;
  }

  public void change(
      int partition, BiFunction<PartitionState, List<ServerId>, PartitionState> how) {
    List<PartitionState> entries = new ArrayList<>(map.entries());
    entries.set(partition, how.apply(map.entry(partition), map.entry(partition).inSync()));
    map = new PartitionMap(map.volume(), map.version() + 1, entries);
  }

  public void changeBeforeFlushes(
      int partition, BiFunction<PartitionState, List<ServerId>, PartitionState> how) {
    beforeFlush = () -> change(partition, how);
  }

  @Override
  public void submit(BlockRequest request) {
    if (request.operation() == BlockRequest.Operation.FLUSH) {
      beforeFlush.run();
    }
    request.setRoutedBy(map);
    next.submit(request);
  }
}
