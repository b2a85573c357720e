package io.sandrift.volume.backup.transfer;

import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.TreeCursor;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Uploads the changed 1 MiB pieces of a snapshot to a backup target, and builds the backup's index
 * tree. The tree refers only to objects of the upload's own generation (the period between two
 * garbage collections) and of its base (the earlier backup whose pieces it reuses), because those
 * are the objects that garbage collection spares for it. Used once.
 */
public final class Upload {

  private static final byte[] ZEROS = new byte[Repository.PIECE_BYTES];

  /**
   * How far an upload has come. All that it names is durable at the target.
   *
   * @param top the tree, which is right for all pieces before {@code next}
   */
  public record Position(@Nullable ObjectId top, long next) {}

  /**
   * An earlier backup whose pieces needn't be sent again.
   *
   * @param top null if there is none
   * @param damaged its pieces that must be sent again all the same
   */
  public record Base(@Nullable ObjectId top, PieceRanges damaged) {

    public static final Base NONE = new Base(null, PieceRanges.NONE);
  }

  private final Repository repository;
  private final long generation;
  private final Base base;
  private final PieceDevice snapshot;
  private final TransferControl supervisor;
  private long next;

  public Upload(
      Repository repository,
      long generation,
      Base base,
      PieceDevice snapshot,
      TransferControl supervisor) {
    this.repository = repository;
    this.generation = generation;
    this.base = base;
    this.snapshot = snapshot;
    this.supervisor = supervisor;
  }

  /**
   * Returns the finished tree; null if the snapshot is all zeros.
   *
   * @param from at first the base's tree or an empty one, later a checkpoint
   * @param changed the pieces in which the snapshot may differ from that first tree
   * @throws BackupDamageException if a page of the first tree is needed, and damaged
   */
  public @Nullable ObjectId run(
      Position from,
      PieceDevice.Selection changed,
      Executor threads,
      Consumer<Position> checkpoint) {
    TreeCursor tree = TreeCursor.editing(repository, from.top(), generation);
    TreeCursor earlier = TreeCursor.ofIntactParts(repository, base.top());
    next = from.next();
    try (RequestWindow window = new RequestWindow(threads, repository.roundTrip())) {
      changed.forEach(
          next,
          range -> {
            while (Math.max(next, range.first()) < range.end()) {
              long piece = Math.max(next, range.first());
              supervisor.throttle();
              ObjectId known = earlier.get(piece);
              window.submit(() -> send(piece, known), sent -> tree.set(piece, sent.orElse(null)));
              next = piece + 1;
              if (supervisor.isCheckpointDue()) {
                checkpoint.accept(save(window, tree));
              }
            }
          });
      return save(window, tree).top();
    }
  }

  private Position save(RequestWindow window, TreeCursor tree) {
    window.drain();
    Position position = new Position(tree.save(), next);
    supervisor.written(tree.takeSentBytes());
    return position;
  }

  private Optional<ObjectId> send(long piece, @Nullable ObjectId known) {
    byte[] content = snapshot.read(piece);
    supervisor.read(content.length);
    if (Arrays.equals(content, ZEROS)) {
      return Optional.empty();
    }
    String hash = repository.hash(content);
    boolean isKnown = known != null && known.hash().equals(hash);
    ObjectId object = isKnown ? Objects.requireNonNull(known) : new ObjectId(hash, generation);
    // A damaged piece is sent under its old name, which repairs the earlier backups too.
    if (base.damaged().contains(piece) || (!isKnown && !repository.has(object))) {
      supervisor.written(repository.write(object, content));
    }
    return Optional.of(object);
  }
}
