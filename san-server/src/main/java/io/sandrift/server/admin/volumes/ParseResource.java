package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.volume.api.volumes.ParsedView;
import io.sandrift.volume.catalog.Bandwidth;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.NewSize;
import io.sandrift.volume.schedule.Interval;
import io.sandrift.volume.text.Counts;
import io.sandrift.volume.text.Durations;

/**
 * Serves {@code /v1/parse}: parses sizes, rates and durations that a user types into the dashboard,
 * with the same parsers as the command line.
 */
public final class ParseResource implements AdminResource {

  private static final int MAX_CHARACTERS = 100;

  @Override
  public void routes(AdminRoutes routes) {
    routes.get("/v1/parse/{kind}", Role.VIEWER.orPrefix(), ParseResource::answer);
  }

  private static void answer(Exchange exchange) {
    String text = exchange.parameter("text").orElse("");
    if (text.length() > MAX_CHARACTERS) {
      throw new Problem(422, "a value has at most " + MAX_CHARACTERS + " characters");
    }
    exchange.answer(Problem.checked(422, () -> parse(exchange.path("kind"), text)));
  }

  private static ParsedView parse(String kind, String text) {

    return switch (kind) {
      case "size" -> ParsedView.of(ByteSize.parse(text).bytes());
      case "rate" -> ParsedView.of(Bandwidth.parse(text).bytes());
      case "count" -> ParsedView.of(Counts.parse(text));
      case "new-size" -> {
        NewSize size = NewSize.parse(text);
        yield new ParsedView(size.size().bytes(), size.isAdded(), null);
      }
      case "interval" -> {
        Interval interval = Interval.parse(text);
        yield new ParsedView(interval.length().toSeconds(), null, interval.toString());
      }
      case "duration" -> ParsedView.of(Durations.parse(text).toSeconds());
      default ->
          throw new Problem(
              404, "the kinds are size, new-size, rate, count, duration and interval");
    };
  }
}
