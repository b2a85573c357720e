package io.sandrift.load.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.SampleFormatException;
import io.sandrift.load.sample.SampleJson;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the messages between a server and its machine's load monitor process, as one
 * line of JSON each: the server's status ({@link ServiceMessage}) and the monitor's report ({@link
 * NodeReport}). Fields that a newer version added are ignored.
 */
final class ServiceJson {

  /** The size limit of a line. */
  static final int MAX_BYTES = 64 << 10;

  /** Size limit for the sample in a message, which needs no long lists. */
  private static final int SAMPLE_BYTES = 8 << 10;

  private static final int MAX_SERVICES = 64;

  /** Maximum number of intakes reported; a cluster has one per service type. */
  private static final int MAX_INTAKES = 256;

  /** A {@link ServiceMessage} with its sample in the sample's own format. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private record Message(
      ServerId instance,
      OperationalStatus status,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> services,
      JsonNode sample,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<NodeIntake> intakes,
      @Nullable IntakeClaim claim) {
    Message {
      Objects.requireNonNull(instance, "instance");
      Objects.requireNonNull(status, "status");
      Objects.requireNonNull(sample, "sample");
    }
  }

  private ServiceJson() {}

  static byte[] encode(ServiceMessage message) {
    return Json.bytes(
        new Message(
            message.instance(),
            message.status(),
            message.services().stream().sorted().limit(MAX_SERVICES).toList(),
            SampleJson.tree(message.sample(), SAMPLE_BYTES),
            limited(message.intakes()),
            message.claim()));
  }

  static ServiceMessage message(byte[] bytes) throws ServiceFormatException {
    Message read = read(bytes, Message.class, "no service message");
    try {
      return new ServiceMessage(
          read.instance(),
          read.status(),
          new HashSet<>(read.services()),
          SampleJson.decode(read.sample()),
          read.intakes(),
          read.claim());
    } catch (SampleFormatException | RuntimeException e) {
      throw new ServiceFormatException("no service message: " + e.getMessage(), e);
    }
  }

  static byte[] encode(NodeReport report) {
    return Json.bytes(
        new NodeReport(
            report.node(),
            report.at(),
            report.load(),
            report.instances(),
            limited(report.intakes())));
  }

  static NodeReport report(byte[] bytes) throws ServiceFormatException {
    return read(bytes, NodeReport.class, "no report of a node");
  }

  private static List<NodeIntake> limited(List<NodeIntake> intakes) {
    return intakes.stream().limit(MAX_INTAKES).toList();
  }

  private static <T> T read(byte[] bytes, Class<T> type, String refusal)
      throws ServiceFormatException {
    if (bytes.length > MAX_BYTES) {
      throw new ServiceFormatException(bytes.length + " bytes; at most " + MAX_BYTES + " are read");
    }
    try {
      return Json.read(bytes, type);
    } catch (IOException e) {
      throw new ServiceFormatException(refusal + ": " + e.getMessage(), e);
    }
  }
}
