package io.sandrift.volume.api.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The scenes that a demo offers, and the steps of the last one.
 *
 * @param outcome playing, passed or failed; null before the first scene
 * @param step the number of the current step, from 1
 */
public record DemoView(
    List<Offer> offers, List<Step> steps, @Nullable String outcome, @Nullable Integer step) {

  /** A scene that can be played now. */
  public record Offer(String scene, String button, String about) {}

  /** One step of a scene, and what has happened in it. */
  public record Step(String title, List<String> lines) {}
}
