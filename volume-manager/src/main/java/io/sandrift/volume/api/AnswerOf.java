package io.sandrift.volume.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a record as the body with which some routes of the admin API answer when they succeed. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface AnswerOf {
  /**
   * The routes, such as {@code GET /v1/volumes/{name}}. If a route's statuses have different
   * bodies, the status follows, as in {@code POST /v1/volumes 202}.
   */
  String[] value();
}
