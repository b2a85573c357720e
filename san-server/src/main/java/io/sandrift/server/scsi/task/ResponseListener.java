package io.sandrift.server.scsi.task;

/**
 * The callback that receives the result of one step of a SCSI command's {@link Execution}, such as
 * writing one piece of its data. Called exactly once: before the call that began the step returns,
 * on its thread, when nothing had to be waited for; else later, on any thread. It must not block.
 */
@FunctionalInterface
public interface ResponseListener {
  void done(Response response);
}
