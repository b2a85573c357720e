package io.sandrift.server.hosting;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One attempt to fill a volume that is closed to hosts: an independent clone, a restored volume, or
 * a standby. Blocks.
 *
 * <p>A server may pause at any point, and resume after another has completed the volume and opened
 * it to hosts. It must not write then. So every writer takes these steps in this order:
 *
 * <ol>
 *   <li>It claims the job's record in ZooKeeper, before it calls {@link #run}.
 *   <li>It logs in, under a nexus name that all writers of the volume share. Each login fences the
 *       earlier ones, at all servers.
 *   <li>It confirms that the record still names it.
 *   <li>It writes. It saves a position only after a flush, and only while the record names it.
 * </ol>
 *
 * <p>Take a paused writer, and the writer that has claimed the record after it. If the paused one
 * logged in first, the other's login fences it before the other writes. If it logs in last, that is
 * after the other's claim, so step 3 stops it before it writes. Step 3 can't read an outdated
 * record, because a login writes to ZooKeeper, and a client reads nothing older than its own
 * writes. A late login also fences the rightful writer, which then tries again.
 *
 * <p>Whoever opens a volume that isn't complete, as a promotion does, changes the record and then
 * fences all logins, and so takes the place of the later writer.
 *
 * @param <P> a position, up to which the copy is done
 */
public final class FencedCopy<P> {

  /** A writer's claim on the record of its job. Both methods throw if the claim is lost. */
  public interface Claim<P> {
    /** Reads the record from ZooKeeper, and not from a cache. */
    void confirm();

    /** Checks the claim in the transaction that stores the position. */
    void save(P position);
  }

  /** Supplies the data. */
  @FunctionalInterface
  public interface Source<P> {
    /**
     * Writes some or all of the data, and returns the position reached. No request may be in flight
     * when it returns or throws.
     *
     * @param checkpoint makes a position durable; all writes before that position must have ended
     */
    P copyTo(VolumeIo volume, Consumer<P> checkpoint);
  }

  private final Supplier<VolumeIo> login;
  private final Claim<P> claim;

  /**
   * @param login logs in under the writers' shared name. Servers of different releases must use the
   *     same name, or they don't fence each other
   */
  public FencedCopy(Supplier<VolumeIo> login, Claim<P> claim) {
    this.login = login;
    this.claim = claim;
  }

  /** Takes steps 2 to 4, and returns the last position. */
  public P run(Source<P> source) {
    try (VolumeIo volume = login.get()) {
      claim.confirm();
      Consumer<P> checkpoint =
          position -> {
            volume.flush();
            claim.save(position);
          };
      P reached = source.copyTo(volume, checkpoint);
      checkpoint.accept(reached);
      return reached;
    }
  }
}
