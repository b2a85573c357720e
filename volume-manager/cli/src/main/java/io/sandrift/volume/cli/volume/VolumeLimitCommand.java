package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.volumes.ClassLimitsList;
import io.sandrift.volume.api.volumes.ClassLimitsView;
import io.sandrift.volume.api.volumes.LimitsRequest;
import io.sandrift.volume.api.volumes.VolumeLimitsView;
import io.sandrift.volume.catalog.Limits;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.MissingServersWarning;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.cli.UnusedClassWarning;
import io.sandrift.volume.cli.VolumeMixin;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift volume limit}, which shows or changes the IOPS and bandwidth limits
 * and the minimum IOPS of a volume or a service class.
 */
@Command(
    name = "limit",
    description = {
      "Show or change the limits and the minimum IOPS of a volume or a service class.",
      "Changes hold at once, over all servers together; what is left out stays."
          + " Without NAME or --service-class, lists the classes that have limits."
    },
    modelTransformer = PropertyOptions.OfLimits.class,
    footer = {
      "  sandrift volume limit db --max-iops 5000 --max-bandwidth 200MiB/s",
      "  sandrift volume limit db --burst 2x:60s --min-iops 500",
      "  sandrift volume limit db --max-iops none",
      "  sandrift volume limit --service-class bronze --max-iops 1000",
      "  sandrift volume limit db"
    })
final class VolumeLimitCommand implements Runnable {

  private static final String CLASSES = "/v1/limits";

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "NAME",
      converter = NameConverter.class,
      description = "Name of the volume.")
  private @Nullable VolumeName name;

  @Option(
      names = "--service-class",
      paramLabel = "CLASS",
      description = "For each volume of this service class, where it has no value of its own.")
  private @Nullable String serviceClass;

  @Option(names = "--clear", description = "Remove all values but those given now.")
  private boolean clears;

  @Mixin private VolumeMixin shared = new VolumeMixin();

  @Override
  public void run() {
    PropertyValues changes = PropertyOptions.asked(shared.command());
    if (clears) {
      changes = PropertyValues.of(VolumeProperties.LIMITS, Limits.NONE.json()).with(changes);
    }
    if (name != null && serviceClass == null) {
      Answer<VolumeLimitsView> volume =
          send(ApiPaths.VOLUMES + "/" + name + "/limits", changes, VolumeLimitsView.class);
      shared.print(volume, LimitViews::ofVolume);
      if (volume.value().limits().hasUselessBurst()) {
        shared
            .err()
            .println("sandrift: a burst has no effect without --max-iops or --max-bandwidth");
      }
      MissingServersWarning.print(volume.value().missing(), shared.err());
    } else if (name == null && serviceClass != null) {
      Answer<ClassLimitsView> one =
          send(CLASSES + "/" + checked(serviceClass), changes, ClassLimitsView.class);
      shared.print(one, limits -> LimitViews.ofClasses(List.of(limits)));
      UnusedClassWarning.print(one.value().serviceClass(), shared.connect(), shared.err());
    } else if (name == null && changes.isEmpty()) {
      Answer<ClassLimitsList> all = shared.connect().get(CLASSES, ClassLimitsList.class);
      shared.print(all, list -> LimitViews.ofClasses(list.classes()));
    } else {
      throw shared.misuse("name either a volume, or a service class with --service-class");
    }
  }

  private <T extends Record> Answer<T> send(String path, PropertyValues changes, Class<T> type) {
    return changes.isEmpty()
        ? shared.connect().get(path, type)
        : shared.connect().put(path, new LimitsRequest(changes), type);
  }

  private String checked(String text) {
    try {
      return VolumeProperties.serviceClass(text);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          shared.command().commandLine(), String.valueOf(e.getMessage()), e);
    }
  }
}
