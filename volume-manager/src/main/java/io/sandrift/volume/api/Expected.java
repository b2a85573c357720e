package io.sandrift.volume.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Replaces the usual refusal of a request's field that is absent though required, or that is no
 * list or object though it must be one. On a record, it does so for each value of that type.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Expected {

  /** The refusal's detail. */
  String value();
}
