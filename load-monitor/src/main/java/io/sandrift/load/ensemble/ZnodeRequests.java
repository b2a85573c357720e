package io.sandrift.load.ensemble;

import io.sandrift.load.task.ProcessorLag;
import io.sandrift.load.task.RunningClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.api.BackgroundCallback;
import org.apache.curator.framework.api.Backgroundable;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.PathAndBytesable;
import org.apache.curator.framework.api.Pathable;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Sends ZooKeeper requests asynchronously. Each future completes with the response, whatever its
 * result code. Curator retries a request while ZooKeeper is unreachable. Thread-safe; never blocks.
 */
public final class ZnodeRequests {

  private interface Sending {
    void begin(BackgroundCallback callback) throws Exception;
  }

  private ZnodeRequests() {}

  /** Sends a request, such as {@code zookeeper::getData}. A closed client fails the future. */
  public static CompletableFuture<CuratorEvent> send(
      Supplier<Backgroundable<? extends Pathable<?>>> request, String path) {
    return answerTo(callback -> request.get().inBackground(callback).forPath(path));
  }

  /** Sends a request that writes data. */
  public static CompletableFuture<CuratorEvent> send(
      Supplier<Backgroundable<? extends PathAndBytesable<?>>> request, String path, byte[] data) {
    return answerTo(callback -> request.get().inBackground(callback).forPath(path, data));
  }

  public static Code code(CuratorEvent answer) {
    return Code.get(answer.getResultCode());
  }

  /** A step that fails with {@link KeeperException} unless the answer has one of these codes. */
  public static UnaryOperator<CuratorEvent> expecting(Code... codes) {
    return answer -> {
      if (!List.of(codes).contains(code(answer))) {
        throw new CompletionException(KeeperException.create(code(answer), answer.getPath()));
      }
      return answer;
    };
  }

  /**
   * Says what to do about a request that has failed. After a pause of this process, or while it
   * lags, requests time out although ZooKeeper is well.
   */
  public static String advice() {
    return RunningClock.SYSTEM.mayExplainDelay(ProcessorLag.SYSTEM.stretch())
        ? "this server is short of processor time, or has paused; repeat later"
        : "check that ZooKeeper runs, then repeat";
  }

  /**
   * Restores the thread's interrupt flag if the failure is an interrupt. For callers that catch
   * everything that Curator throws.
   */
  public static void keepInterrupt(Throwable failure) {
    if (failure instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
  }

  private static CompletableFuture<CuratorEvent> answerTo(Sending sending) {
    CompletableFuture<CuratorEvent> answer = new CompletableFuture<>();
    try {
      sending.begin((client, event) -> answer.complete(event));
    } catch (Exception e) {
      keepInterrupt(e);
      answer.completeExceptionally(e);
    }
    return answer;
  }
}
