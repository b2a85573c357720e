package io.sandrift.load.fault;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Says that a test causes an internal error on purpose. Any other error still fails the test. On a
 * method, it also requires that the error reaches the handler.
 */
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface ExpectedFault {

  /** A text in the error's heading, message or stack trace. */
  String value();
}
