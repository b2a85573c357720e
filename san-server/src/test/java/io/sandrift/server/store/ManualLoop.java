package io.sandrift.server.store;

import io.sandrift.server.block.LoopDiskCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A fake event loop thread, whose queued calls the test runs by hand. */
public final class ManualLoop extends Thread implements LoopDiskCalls {
  private final List<Call> calls = new ArrayList<>();

  private ManualLoop(Runnable turn) {
    super(turn);
  }

  /** Runs the work on such a thread, and returns the calls that it has queued. */
  public static List<Call> callsOf(Runnable turn) throws InterruptedException {
    ManualLoop loop = new ManualLoop(turn);
    loop.start();
    loop.join();
    return loop.calls;
  }

  /** For the work of such a thread: ends its turn. */
  public static void makeOwnCalls() {
    makeOwnCalls(() -> {});
  }

  /** The same, with a task between the calls and their ends. */
  public static void makeOwnCalls(Runnable between) {
    List<Call> own = ((ManualLoop) Thread.currentThread()).calls;
    List<Call> made = List.copyOf(own);
    own.clear();
    made.forEach(Call::run);
    between.run();
    made.forEach(call -> call.ended(false));
  }

  public static void make(Call call) {
    call.run();
    call.ended(false);
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void add(Call call) {
    calls.add(call);
  }

  @Override
  public int signal() {
    return -1;
  }

  @Override
  public void poll(BooleanSupplier task) {
    throw new UnsupportedOperationException("it has no signal");
  }
}
