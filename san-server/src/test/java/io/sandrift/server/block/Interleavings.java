package io.sandrift.server.block;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Runs threads against each other in every possible order of their steps. A step is one use of an
 * {@code AtomicLong} by a class of this package; before each step, the thread waits for its turn.
 * So a race between two uses that should have been one atomic operation is found every time.
 *
 * <p>To do that, the package's classes are loaded again, with a call of {@link #step} before each
 * such use. The JVM then sees them as another package, which is why some members here are public.
 */
public final class Interleavings {

  /**
   * The code that runs concurrently. Each order gets a new instance, from the constructor without
   * parameters.
   */
  public interface Race {

    /** One for each thread. */
    List<Runnable> sides();

    /** Checks the result after all threads have ended. */
    void check();
  }

  private static final String PACKAGE = Interleavings.class.getPackageName() + ".";
  private static final String COUNTER = "java/util/concurrent/atomic/AtomicLong";
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final ThreadLocal<@Nullable Side> CURRENT = new ThreadLocal<>();

  private Interleavings() {}

  /**
   * Runs a race in every order.
   *
   * @return how many there are
   */
  static int runAll(Class<? extends Race> race) throws Exception {
    Constructor<?> constructor =
        new SteppedClasses().loadClass(race.getName()).getDeclaredConstructor();
    constructor.setAccessible(true);
    List<Integer> order = List.of();
    for (int runs = 1; ; runs++) {
      List<Integer> taken = new ArrayList<>();
      List<Integer> options = new ArrayList<>();
      run((Race) constructor.newInstance(), order, taken, options);
      int last = taken.size() - 1;
      while (last >= 0 && taken.get(last) + 1 >= options.get(last)) {
        last--;
      }
      if (last < 0) {
        return runs;
      }
      order = new ArrayList<>(taken.subList(0, last));
      order.add(taken.get(last) + 1);
    }
  }

  /** Called by the classes under test, and by a race where something may come between. */
  public static void step() {
    Side side = CURRENT.get();
    if (side != null) {
      side.pause();
    }
  }

  private static void run(
      Race race, List<Integer> order, List<Integer> taken, List<Integer> options) {
    List<Side> sides = race.sides().stream().map(Side::new).toList();
    sides.forEach(Side::start);
    while (true) {
      List<Side> stopped = awaitStopped(sides);
      if (stopped.isEmpty()) {
        break;
      }
      int next = taken.size();
      int choice = next < order.size() ? Math.min(order.get(next), stopped.size() - 1) : 0;
      taken.add(choice);
      options.add(stopped.size());
      stopped.get(choice).proceed();
    }
    for (Side side : sides) {
      if (side.failure != null) {
        throw new AssertionError("in order " + taken, side.failure);
      }
    }
    try {
      race.check();
    } catch (AssertionError e) {
      throw new AssertionError("in order " + taken + ": " + e.getMessage(), e);
    }
  }

  /** Waits until no thread runs, and returns those that can continue; none when all have ended. */
  private static List<Side> awaitStopped(List<Side> sides) {
    long deadline = System.nanoTime() + LIMIT_NANOS;
    while (System.nanoTime() < deadline) {
      boolean isAnyRunning = sides.stream().anyMatch(Side::isRunning);
      List<Side> stopped = sides.stream().filter(side -> side.isStopped).toList();
      if (!isAnyRunning && (!stopped.isEmpty() || sides.stream().allMatch(side -> side.hasEnded))) {
        return stopped;
      }
      Thread.yield();
    }
    throw new AssertionError("they wait for each other");
  }

  private static final class Side extends Thread {

    private final Runnable work;
    private final Semaphore turn = new Semaphore(0);
    private volatile boolean isStopped;
    private volatile boolean hasEnded;
    private volatile @Nullable Throwable failure;

    Side(Runnable work) {
      this.work = work;
      setDaemon(true);
    }

    @Override
    public void run() {
      CURRENT.set(this);
      try {
        pause();
        work.run();
      } catch (Throwable e) {
        failure = e;
      }
      hasEnded = true;
    }

    void pause() {
      isStopped = true;
      turn.acquireUninterruptibly();
    }

    void proceed() {
      isStopped = false;
      turn.release();
    }

    /**
     * A thread that waits for a monitor continues by itself once another thread has released it.
     */
    boolean isRunning() {
      return !isStopped && !hasEnded && getState() != State.BLOCKED;
    }
  }

  private static final class SteppedClasses extends ClassLoader {

    SteppedClasses() {
      super(Interleavings.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith(PACKAGE) || name.startsWith(Interleavings.class.getName())) {
        return super.loadClass(name, resolve);
      }
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
          return loaded;
        }
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
          if (in == null) {
            throw new ClassNotFoundException(name);
          }
          byte[] stepped = withSteps(in.readAllBytes());
          return defineClass(name, stepped, 0, stepped.length);
        } catch (IOException e) {
          throw new ClassNotFoundException(name, e);
        }
      }
    }

    private static byte[] withSteps(byte[] code) {
      ClassReader reader = new ClassReader(code);
      ClassWriter writer = new ClassWriter(reader, 0);
      reader.accept(
          new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(
                int access, String name, String type, String signature, String[] exceptions) {
              return new Stepping(super.visitMethod(access, name, type, signature, exceptions));
            }
          },
          0);
      return writer.toByteArray();
    }
  }

  private static final class Stepping extends MethodVisitor {

    Stepping(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String type, boolean isInterface) {
      if (opcode == Opcodes.INVOKEVIRTUAL && owner.equals(COUNTER)) {
        String stepper = Interleavings.class.getName().replace('.', '/');
        super.visitMethodInsn(Opcodes.INVOKESTATIC, stepper, "step", "()V", false);
      }
      super.visitMethodInsn(opcode, owner, name, type, isInterface);
    }
  }
}
