package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists all properties of a volume, and converts them to and from JSON. ZooKeeper, the admin API
 * and the command line all use this one JSON form.
 *
 * <p>To add a property, add a component to {@link FixedProperties} or {@link LiveProperties}, and
 * annotate it with {@link Described}. Everything else is derived from that: its JSON field, the
 * options of {@code sandrift volume create} and {@code set}, the rows of {@code show}, and the
 * OpenAPI document. Only {@code PropertiesView}, the admin API's answer, needs the component too.
 */
public final class VolumeProperties {

  /** The properties that may change while a volume is in use. */
  public static final List<VolumeProperty> LIVE = of(LiveProperties.class);

  /** The live properties that make up {@link Limits}, in its order. */
  public static final List<VolumeProperty> LIMITS =
      LIVE.stream().filter(VolumeProperty::isLimit).toList();

  /** The layout, which stays as the volume was created, and the service class. */
  public static final List<VolumeProperty> FIXED = of(FixedProperties.class);

  public static final List<VolumeProperty> ALL =
      Stream.concat(LIVE.stream(), FIXED.stream()).toList();

  /** The properties that a request may change: the live ones, and the service class. */
  public static final List<VolumeProperty> CHANGEABLE =
      ALL.stream()
          .filter(each -> LIVE.contains(each) || each.field().equals("serviceClass"))
          .toList();

  public static final VolumeProperty SIZE = named("sizeBytes");
  public static final VolumeProperty REPLICAS = named("replicas");
  public static final VolumeProperty MIN_IN_SYNC = named("minInSync");
  public static final VolumeProperty CACHE_MODE = named("cacheMode");
  public static final VolumeProperty DISK_CLASS = named("diskClass");
  public static final VolumeProperty COMPRESSION = named("compression");
  public static final VolumeProperty BLOCK_SIZE = named("blockBytes");
  public static final VolumeProperty PARTITIONS = named("partitions");
  public static final VolumeProperty SERVICE_CLASS = named("serviceClass");

  /** The fields that a clone can't choose: it is stored in its parent's partitions. */
  public static final List<String> OF_LINEAGE =
      List.of(
          "blockBytes",
          "stripeUnitBytes",
          "partitions",
          "replicas",
          "minInSync",
          "diskClass",
          CompressionMode.FIELD);

  /** The properties of a volume for which only name and size are given. */
  public static final FixedProperties DEFAULTS =
      read(FixedProperties.class, FIXED, JsonNodeFactory.instance.objectNode());

  private VolumeProperties() {}

  /**
   * @throws IllegalArgumentException if no service class can have this name
   */
  public static String serviceClass(String name) {
    return read(
            FixedProperties.class,
            FIXED,
            JsonNodeFactory.instance.objectNode().put("serviceClass", name))
        .serviceClass();
  }

  /** Writes a volume's properties and labels as JSON, without its name. */
  public static ObjectNode write(VolumeSpec spec) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    LIVE.forEach(property -> property.write(spec.live(), object));
    FIXED.forEach(property -> property.write(spec.fixed(), object));
    if (!spec.requested().equals(RequestedCopies.UNKNOWN)) {
      object.set(RequestedCopies.FIELD, spec.requested().json());
    }
    return spec.labels().isEmpty() ? object : object.set(Labels.FIELD, spec.labels().json());
  }

  /**
   * Reads a volume specification from JSON; missing fields get their defaults.
   *
   * @throws IllegalArgumentException if a property is invalid
   */
  public static VolumeSpec read(VolumeName name, JsonNode object) {
    return new VolumeSpec(
        name,
        read(FixedProperties.class, FIXED, object),
        read(LiveProperties.class, LIVE, object),
        Labels.of(object.path(Labels.FIELD)),
        RequestedCopies.of(object.path(RequestedCopies.FIELD)));
  }

  /**
   * A volume's properties, overridden by the fields of a JSON object. Labels are merged.
   *
   * @throws IllegalArgumentException if a property is invalid
   */
  public static VolumeSpec change(VolumeSpec spec, JsonNode asked) {
    ObjectNode changes = spec.requested().completed(asked, spec.live());
    ObjectNode object = write(spec);
    Stream.concat(CHANGEABLE.stream().map(VolumeProperty::field), Stream.of(RequestedCopies.FIELD))
        .filter(changes::has)
        .forEach(field -> object.set(field, changes.get(field)));
    object.set(Labels.FIELD, spec.labels().with(changes.path(Labels.FIELD)).json());
    return read(spec.name(), object);
  }

  /**
   * Describes how a volume differs from a JSON request; empty if it matches. Only fields in the
   * request are compared.
   */
  public static String difference(VolumeSpec is, JsonNode asked) {
    ObjectNode there = write(is);
    ObjectNode wanted = write(read(is.name(), asked));
    Stream<String> properties =
        ALL.stream()
            .filter(property -> asked.has(property.field()))
            .filter(property -> !there.get(property.field()).equals(wanted.get(property.field())))
            .map(property -> property.describeValue(there));
    Stream<String> labels =
        Stream.of(is.labels())
            .filter(its -> !its.with(asked.path(Labels.FIELD)).equals(its))
            .map(its -> its.isEmpty() ? "it has no labels" : "its labels are " + its);
    return Stream.concat(properties, labels).collect(Collectors.joining(", "));
  }

  private static VolumeProperty named(String field) {
    return ALL.stream().filter(each -> each.field().equals(field)).findAny().orElseThrow();
  }

  private static List<VolumeProperty> of(Class<? extends Record> type) {
    return Arrays.stream(type.getRecordComponents()).map(VolumeProperty::new).toList();
  }

  private static <P extends Record> P read(
      Class<P> type, List<VolumeProperty> properties, JsonNode object) {
    Class<?>[] types = new Class<?>[properties.size()];
    Object[] values = new Object[types.length];
    for (int i = 0; i < types.length; i++) {
      types[i] = properties.get(i).type();
      values[i] = properties.get(i).read(object);
    }
    try {
      return type.getDeclaredConstructor(types).newInstance(values);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof IllegalArgumentException refused) {
        throw refused;
      }
      throw new IllegalStateException(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("records of this package are public", e);
    }
  }
}
