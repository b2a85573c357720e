package io.sandrift.server.mirroring.state;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.text.Words;
import java.util.List;

/**
 * What one site can see by itself of whether a failover would work. Each site tells the other.
 *
 * @param outline the {@linkplain SourceTraits#outline hash} of the chosen volumes, or at a standby
 *     of those that it has; empty if it isn't known
 */
public record Readiness(String outline, List<MirrorView.Problem> problems) {

  public static final Readiness UNKNOWN = new Readiness("", List.of());

  private static final int MAX_PROBLEMS = 8;
  private static final int MAX_WORD_LENGTH = 32;
  private static final int MAX_ADVICE_LENGTH = 900;

  /** The other site's is stored in the mirror's record, so its size is limited. */
  public Readiness {
    outline = Words.shortened(outline, MAX_WORD_LENGTH);
    problems =
        problems.stream()
            .limit(MAX_PROBLEMS)
            .map(
                problem ->
                    new MirrorView.Problem(
                        Words.shortened(problem.cause(), MAX_WORD_LENGTH),
                        Words.shortened(problem.advice(), MAX_ADVICE_LENGTH)))
            .toList();
  }

  @JsonIgnore
  public boolean isKnown() {
    return !outline.isEmpty();
  }

  /** Whether both outlines are known, and differ. */
  public boolean differsFrom(String otherOutline) {
    return isKnown() && !otherOutline.isEmpty() && !outline.equals(otherOutline);
  }
}
