// A volume's backups at all targets, with their jobs and schedules.
import { addSchedule, addTarget } from "../../actions/backup-setup.js";
import { acceptLoss, backUp, targetPath, verify } from "../../actions/backups.js";
import { actionButton } from "../../actions/dialog.js";
import { errorOf, isNotFound, read } from "../../data/queries.js";
import { age, BACKUPS, backupState, JOBS, readBackups, SCHEDULES, section, taken, targetLink, TEXT, WIDE } from "../../parts/backups.js";
import { box } from "../../ui/dom.js";
import { column, pageOf, pager, table } from "../../ui/table.js";
import { empty, loading, notice, onPhone, panel, row, small, soft } from "../../ui/widgets.js";

/** A listing costs requests to the target, so it is repeated seldom, or when the volume's state there changes. */
function listAt(target, volume, state) {
  const slot = `backups ${target} ${volume} ${state?.newest} ${state?.verified}`;
  const listed = read(`${targetPath(target)}/backups?volume=${volume}`, [], { seconds: 300, slot });
  return {
    backups: listed?.backups.map((each) => ({ ...each, target })).reverse() ?? [],
    warnings: listed?.warnings ?? (errorOf(slot) && !isNotFound(slot) ? [`The backups at ${target} can't be listed.`] : []),
    isKnown: listed || isNotFound(slot),
  };
}

const stateLine = (each) =>
  row(
    backupState(each),
    each.taken ? `Newest at ${each.target}: ${age(each.taken)}` : `at ${each.target}`,
    each.loss && actionButton(acceptLoss, each.volume, "quiet"),
    each.newest && actionButton(verify, each, "quiet"),
  );

export function backupsTab({ name: volume, id }) {
  const status = readBackups();
  if (!status) return loading();
  const { targets, writable, jobs, schedules } = status;
  if (!targets.length) return box("panel", empty("Backups need a target: an S3 bucket or a directory.", actionButton(addTarget, targets)));
  const states = status.volumes.filter((each) => each.volume === volume);
  const lists = targets.map(({ name }) => listAt(name, volume, states.find((each) => each.target === name)));
  const rows = lists.flatMap((list) => list.backups).sort((a, b) => (b.taken ?? "").localeCompare(a.taken ?? ""));
  const origin = (each) => each.volumeId !== id && box("", small(`of ${each.volume === volume ? "an earlier " : ""}${each.volume}`));
  const columns = [
    column("Taken", (each) => [taken(each), origin(each), onPhone("at ", targetLink(each.target))], TEXT),
    column("Target", (each) => targetLink(each.target), WIDE),
    ...BACKUPS,
  ];
  const none = lists.every((list) => list.isKnown) ? empty("This volume has no backup.") : loading();
  const own = schedules.filter((schedule) => states.some((each) => each.schedules.includes(schedule.id)));
  return [
    section("Running", JOBS, jobs.filter((job) => job.volumes.includes(volume)), "id"),
    panel(
      "Backups",
      writable.length > 0 && actionButton(backUp, { volume, target: states[0]?.target, writable }, "primary"),
      states.map(stateLine),
      lists.map((list) => list.warnings.map((words) => notice("warn", words))),
      table(columns, pageOf(rows), { key: (each) => each.target + each.volumeId + each.id, none }),
      pager(rows.length),
    ),
    panel(
      "Schedules",
      writable.length > 0 && actionButton(addSchedule, { ...status, volume }),
      table(SCHEDULES, own, { key: (each) => each.id, none: soft("No backups are made automatically.") }),
    ),
  ];
}
