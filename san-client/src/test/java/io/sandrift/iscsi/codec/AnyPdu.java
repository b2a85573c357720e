package io.sandrift.iscsi.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.iscsi.pdu.InitiatorPdu;
import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.iscsi.pdu.Pdu;
import io.sandrift.iscsi.pdu.Residual;
import io.sandrift.iscsi.pdu.TargetPdu;
import io.sandrift.load.Draws;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Generates PDUs of every type, with any values that their headers can carry. It finds the records
 * through the two sealed interfaces, so a new record is covered automatically.
 */
final class AnyPdu {

  private static final long UINT32_MAX = 0xffffffffL;

  private AnyPdu() {}

  static Pdu of(PduDecoder.Sender sender, Draws draw) {
    Class<?> type = draw.oneOf(types(sender));
    RecordComponent[] components = type.getRecordComponents();
    return create(
        type, components, Arrays.stream(components).map(each -> valueOf(each, draw)).toList());
  }

  static List<Class<?>> types(PduDecoder.Sender sender) {
    Class<?> all = sender == PduDecoder.Sender.INITIATOR ? InitiatorPdu.class : TargetPdu.class;
    return Arrays.asList(all.getPermittedSubclasses());
  }

  private static Pdu create(Class<?> type, RecordComponent[] components, List<Object> list) {
    Map<String, Object> values = new LinkedHashMap<>();
    for (int i = 0; i < components.length; i++) {
      values.put(components[i].getName(), list.get(i));
    }
    if (Boolean.FALSE.equals(values.get("transit"))) {
      values.put("nextStage", values.get("currentStage"));
    }
    if (Boolean.FALSE.equals(values.get("hasStatus"))) {
      values.put("status", 0);
      values.put("statSn", 0);
      values.put("residual", Residual.NONE);
    }
    try {
      Class<?>[] parameters =
          Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
      var constructor = type.getDeclaredConstructor(parameters);
      return (Pdu) constructor.newInstance(values.values().toArray());
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  private static Object valueOf(RecordComponent component, Draws draw) {
    Class<?> type = component.getType();
    if (type == boolean.class) {
      return draw.aBoolean();
    }
    if (type.isEnum()) {
      return draw.oneOf(type.getEnumConstants());
    }
    if (type == int.class) {
      return number(component.getName(), draw);
    }
    if (type == long.class) {
      return switch (component.getName()) {
        case "lun" -> draw.aLong();
        // This field is only ever received, in an additional header.
        case "bidirectionalReadLength" -> 0L;
        default -> draw.aLong(0, UINT32_MAX);
      };
    }
    if (type == Isid.class) {
      return new Isid(draw.aLong(0, (1L << 48) - 1));
    }
    if (type == Residual.class) {
      boolean over = draw.aBoolean();
      long count = draw.aLong(0, UINT32_MAX);
      return count == 0 ? Residual.NONE : new Residual(over, !over, count);
    }
    if (type == byte[].class) {
      return draw.bytes(16, 16);
    }
    if (type == ByteBuf.class) {
      return Unpooled.wrappedBuffer(draw.bytes(0, 300));
    }
    throw new AssertionError("no values for " + component);
  }

  private static int number(String name, Draws draw) {
    return switch (name) {
      case "type" -> draw.anInt(0, 15);
      case "function" -> draw.anInt(0, 127);
      // A Logout's reason shares its byte with the F bit; other PDUs' reasons could have one
      // more bit.
      case "reason" -> draw.anInt(0, 127);
      case "event", "status", "response", "versionMax", "versionMin" -> draw.anInt(0, 255);
      case "tsih",
          "connectionId",
          "time2Wait",
          "time2Retain",
          "parameter1",
          "parameter2",
          "parameter3" ->
          draw.anInt(0, 65535);
      default -> draw.anInt();
    };
  }

  /** Fails unless both are the same PDU with the same contents. */
  static void assertSame(Pdu expected, Pdu actual) {
    if (expected.getClass() != actual.getClass()) {
      throw new AssertionError(expected + " became " + actual);
    }
    for (RecordComponent component : expected.getClass().getRecordComponents()) {
      Object one = valueIn(expected, component);
      Object other = valueIn(actual, component);
      if (!Arrays.deepEquals(new Object[] {one}, new Object[] {other})) {
        throw new AssertionError(component.getName() + " of " + expected + " became " + other);
      }
    }
  }

  private static Object valueIn(Pdu pdu, RecordComponent component) {
    try {
      return component.getAccessor().invoke(pdu);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }
}
