package io.sandrift.server.admin.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.RequestField;
import io.sandrift.volume.api.repartition.PlanRunRequest;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanJson;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request body that holds a repartition plan (a list of partition moves between servers) and a
 * few other fields. It is the only body that may be large, so it is parsed as a stream. Neither its
 * bytes nor a JSON tree are ever wholly in memory, since a tree takes dozens of times the size of
 * its text.
 *
 * @param plan null if there is none
 * @param rest the other fields
 */
public record PlanBody(@Nullable Plan plan, PlanRunRequest rest) {

  /** The most that all fields besides the plan may take: as much as any other request's body. */
  private static final int MAX_REST_BYTES = AdminRoutes.MAX_BODY_BYTES;

  private static final String PLAN = "plan";

  /** Doesn't cache field names, since a sender can invent any number of them. */
  private static final ObjectMapper JSON =
      new JsonMapper(
          JsonFactory.builder()
              .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
              .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
              .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
              .streamReadConstraints(
                  StreamReadConstraints.builder()
                      .maxNestingDepth(20)
                      .maxNumberLength(100)
                      .maxStringLength(1 << 20)
                      .build())
              .build());

  /**
   * @param most the limit on bytes read
   * @throws Problem 400 if the body is not a JSON object with known fields, 413 if it is too long,
   *     422 if the plan is invalid
   */
  static PlanBody read(InputStream body, int most) {
    Set<String> fields = Set.copyOf(RequestField.names(PlanRunRequest.class));
    Metered metered = new Metered(body, most);
    try (JsonParser parser = JSON.createParser(metered)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw RequestBody.noObject(fields);
      }
      ObjectNode rest = JSON.createObjectNode();
      Plan plan = null;
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        RequestBody.requireKnown(name, fields);
        if (rest.has(name) || (plan != null && name.equals(PLAN))) {
          throw new Problem(400, "field '" + name + "' is there twice");
        }
        JsonToken value = parser.nextToken();
        if (name.equals(PLAN) && value != JsonToken.VALUE_NULL) {
          metered.isPlan = true;
          plan = PlanJson.read(parser);
          metered.isPlan = false;
        } else {
          rest.set(name, JSON.readTree(parser));
        }
      }
      if (parser.nextToken() != null) {
        throw new Problem(400, "the body continues after its JSON object");
      }
      return new PlanBody(plan, RequestReader.read(rest, PlanRunRequest.class));
    } catch (JsonProcessingException e) {
      throw RequestBody.noJson(e);
    } catch (IOException e) {
      throw new Problem(400, "the body can't be read: " + e.getMessage());
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    }
  }

  /** Counts the bytes read, in total and outside the plan. */
  private static final class Metered extends FilterInputStream {
    private final int most;
    private boolean isPlan;
    private int all;
    private int rest;

    Metered(InputStream in, int most) {
      super(in);
      this.most = most;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int read = super.read(into, offset, length);
      if (read > 0) {
        all += read;
        Exchange.requireLength(all, most);
        rest += isPlan ? 0 : read;
        if (rest > MAX_REST_BYTES) {
          throw new Problem(
              413, "the body is longer than " + MAX_REST_BYTES + " bytes besides its plan");
        }
      }
      return read;
    }
  }
}
