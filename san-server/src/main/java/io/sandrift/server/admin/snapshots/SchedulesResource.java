package io.sandrift.server.admin.snapshots;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.volumes.VolumesResource;
import io.sandrift.volume.api.snapshots.SchedulesRequest;
import io.sandrift.volume.api.snapshots.SnapshotScheduleList;
import io.sandrift.volume.api.snapshots.SnapshotScheduleView;
import io.sandrift.volume.api.snapshots.StartTime;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.schedule.Interval;
import io.sandrift.volume.schedule.LimitForecast;
import io.sandrift.volume.schedule.Schedule;
import io.sandrift.volume.schedule.Schedules;
import io.sandrift.volume.schedule.VolumeSchedules;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves {@code /v1/volumes/{name}/schedules}: manages the schedules that take snapshots
 * periodically. Changes require the admin role, since a schedule also deletes snapshots.
 */
public final class SchedulesResource implements AdminResource {

  private static final String OF_VOLUME = "/v1/volumes/{name}/schedules";

  private final VolumeCatalog catalog;
  private final Schedules schedules;
  private final Predicate<VolumeId> isPaused;
  private final LimitForecast forecast;
  private final ZooKeeperStatus coordination;
  private final InstantSource clock;

  public SchedulesResource(
      VolumeCatalog catalog,
      Schedules schedules,
      LimitForecast forecast,
      ZooKeeperStatus coordination,
      InstantSource clock) {
    this.catalog = catalog;
    this.schedules = schedules;
    this.isPaused = forecast.isPaused();
    this.forecast = forecast;
    this.coordination = coordination;
    this.clock = clock;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("schedules", "/v1/schedules")
        .get("/v1/schedules", Role.VIEWER, this::listAll)
        .get(OF_VOLUME, Role.VIEWER.orPrefix(), this::list)
        .put(OF_VOLUME, Role.ADMIN.orPrefix(), this::replace)
        .delete(OF_VOLUME, Role.ADMIN.orPrefix(), this::removeAll)
        .delete(OF_VOLUME + "/{every}", Role.ADMIN.orPrefix(), this::remove);
  }

  private void listAll(Exchange exchange) {
    coordination.require();
    Map<VolumeId, VolumeSchedules> timetables =
        schedules.all().stream().collect(Collectors.toMap(VolumeSchedules::volume, each -> each));
    List<SnapshotScheduleView> list = new ArrayList<>();
    for (Volume volume : catalog.list()) {
      VolumeSchedules timetable = timetables.get(volume.id());
      if (timetable != null) {
        list.addAll(views(volume, timetable));
      }
    }
    List<String> warnings =
        forecast.of(timetables.values(), LimitForecast.LIST_HORIZON).stream()
            .map(LimitForecast.Warning::text)
            .toList();
    exchange.answer(new SnapshotScheduleList(list, warnings));
  }

  private void list(Exchange exchange) {
    Volume volume = volume(exchange);
    exchange.answer(view(volume, schedules.of(volume)));
  }

  private void replace(Exchange exchange) {
    Volume volume = volume(exchange);
    SchedulesRequest body = exchange.body(SchedulesRequest.class);
    try {
      List<Schedule> wanted = body.schedules().stream().map(this::schedule).toList();
      change(exchange, volume, timetable -> timetable.replaced(wanted));
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    }
  }

  private void removeAll(Exchange exchange) {
    change(exchange, volume(exchange), timetable -> timetable.replaced(List.of()));
  }

  private void remove(Exchange exchange) {
    Volume volume = volume(exchange);
    Interval every = Problem.checked(404, () -> Interval.parse(exchange.path("every")));
    if (schedules.of(volume).find(every).isEmpty()) {
      throw new Problem(404, "volume '" + volume.name() + "' has no schedule for every " + every);
    }
    change(exchange, volume, timetable -> timetable.without(every));
  }

  private void change(Exchange exchange, Volume volume, UnaryOperator<VolumeSchedules> change) {
    VolumeSchedules before = schedules.of(volume);
    VolumeSchedules after = schedules.change(volume, change);
    exchange.changed(audited(before), audited(after));
    exchange.answer(view(volume, after));
  }

  private static ObjectNode audited(VolumeSchedules timetable) {
    ObjectNode view = JsonNodeFactory.instance.objectNode();
    timetable
        .schedules()
        .forEach(
            each -> {
              view.put(each.every() + ".keep", each.keep());
              if (!each.start().isDefault()) {
                view.put(each.every() + ".at", each.start().toString());
              }
            });
    return view;
  }

  private Volume volume(Exchange exchange) {
    coordination.require();
    return VolumesResource.find(exchange, catalog).requireLive();
  }

  private Schedule schedule(SchedulesRequest.Schedule asked) {
    return Schedule.starting(
        Interval.parse(asked.every()), asked.start().parsed(), asked.keep(), clock.instant());
  }

  private SnapshotScheduleList view(Volume volume, VolumeSchedules timetable) {
    List<VolumeSchedules> related =
        Stream.concat(
                Stream.of(timetable),
                schedules.known().stream()
                    .filter(other -> other.lineage().equals(volume.lineage()))
                    .filter(other -> !other.volume().equals(volume.id())))
            .toList();
    List<String> warnings =
        forecast.of(related, LimitForecast.LIST_HORIZON).stream()
            .filter(warning -> warning.volumes().contains(volume.name()))
            .map(warning -> warning.namingOnly(volume.name()).text())
            .toList();
    return new SnapshotScheduleList(views(volume, timetable), warnings);
  }

  private List<SnapshotScheduleView> views(Volume volume, VolumeSchedules timetable) {
    boolean paused = isPaused.test(volume.id());
    return timetable.schedules().stream()
        .map(
            schedule ->
                new SnapshotScheduleView(
                    volume.name().value(),
                    schedule.every().toString(),
                    schedule.every().length().toSeconds(),
                    schedule.keep(),
                    schedule.next(),
                    StartTime.unlessDefault(schedule.start()),
                    paused,
                    paused ? null : schedule.problem(clock.instant()).orElse(null)))
        .toList();
  }
}
