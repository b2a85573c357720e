// How well each volume is backed up; jobs, standby volumes and targets; the backups at one target.
import { addSchedule, addTarget, removeTarget } from "../actions/backup-setup.js";
import { acceptLoss, backUp, promote, targetPath, verify } from "../actions/backups.js";
import { actionButton } from "../actions/dialog.js";
import { restoreAll } from "../actions/restores.js";
import { hasRole } from "../data/connection.js";
import { errorOf, read } from "../data/queries.js";
import { route } from "../data/route.js";
import { age, BACKUPS, backupState, failure, JOBS, readBackups, SCHEDULES, section, taken, targetLink, TEXT, WIDE } from "../parts/backups.js";
import { box } from "../ui/dom.js";
import { many } from "../ui/format.js";
import { buttonColumn, column, pageOf, pager, searchBox, table } from "../ui/table.js";
import { badge, empty, link, loading, onPhone, pageHead, row, small, volumeLink } from "../ui/widgets.js";

const pairs = (labels) => Object.entries(labels ?? {}).map(([key, value]) => `${key}=${value}`);
const matches = ({ volume, labels }) =>
  [volume, ...pairs(labels)].some((words) => words.toLowerCase().includes(route().query.search?.toLowerCase() ?? ""));
const isFine = (each) => Boolean(each.newest) && !each.lastError && !each.damaged && !each.overdue && !each.loss;
const ages = (each) => [onPhone(age(each.taken)), onPhone(each.verified ? `verified ${age(each.verified)}` : "not verified")];

function volumes(status, writable) {
  const listed = new Set(status.volumes.map((each) => each.volume));
  const without = status.withoutBackup.filter((volume) => !listed.has(volume)).map((volume) => ({ volume }));
  const rows = [...status.volumes, ...without].filter(matches).sort((one, other) => isFine(one) - isFine(other));
  const columns = [
    column("Volume", (each) => [link(`#/volumes/${each.volume}/backups`, each.volume), each.target && onPhone("to ", targetLink(each.target))], { kind: "name" }),
    column("State", (each) => [backupState(each), each.taken && ages(each)], TEXT),
    column("Newest", (each) => age(each.taken), WIDE),
    column("Verified", (each) => age(each.verified), WIDE),
    column("Target", (each) => targetLink(each.target), WIDE),
    column("Every", (each) => each.every ?? "–", WIDE),
    buttonColumn((each) => [
      writable.length > 0 && actionButton(backUp, { ...each, writable }, "quiet"),
      each.loss && actionButton(acceptLoss, each.volume, "quiet"),
      each.newest && actionButton(verify, each, "quiet"),
      each.newest && hasRole("admin") && link(`#/volumes/${each.volume}/backups`, "Restore…"),
    ]),
  ];
  return box(
    "panel",
    box("toolbar", searchBox("Search by name")),
    table(columns, pageOf(rows), { key: (each) => `${each.volume} ${each.target}`, none: empty("No volume matches.") }),
    pager(rows.length),
  );
}

const lag = (each) => each.behind && [badge("behind", "warn"), small(` ${each.behind}`)];

const STANDBYS = [
  column("Volume", (each) => volumeLink(each.volume), { kind: "name" }),
  column("Has the backup of", (each) => [age(each.taken), " ", lag(each), each.lastError && failure(each.lastError)], TEXT),
  column("Target", (each) => targetLink(each.target), WIDE),
  buttonColumn((each) => actionButton(promote, each.volume, "quiet")),
];

const PAUSED = [
  column("Volume", (each) => volumeLink(each.volume), { kind: "name" }),
  column("Target", (each) => targetLink(each.target), TEXT),
  column("Every", (each) => each.every),
];

const TARGETS = [
  column("Target", (each) => targetLink(each.name), { kind: "name" }),
  column("URL", (each) => each.url, WIDE),
  column("Use", (each) => (each.lastError ? failure(each.lastError) : each.writable ? "read and write" : "read only"), TEXT),
  column("Encrypted", (each) => (each.encrypted ? "yes" : "no")),
  buttonColumn((each) => actionButton(removeTarget, each, "quiet")),
];

export function backupsPage() {
  const status = readBackups();
  if (!status) return [pageHead("Backups"), loading()];
  const lacking = status.withoutBackup.length;
  const { writable } = status;
  const paused = status.paused.map((each) => ({ ...each, key: `${each.volume} ${each.target}` }));
  const actions = [writable.length > 0 && actionButton(addSchedule, status), actionButton(addTarget, status.targets)];
  return [
    pageHead("Backups", { about: lacking ? `${many(lacking, "volume has", "volumes have")} no backup.` : "", actions }),
    status.targets.length === 0 && box("panel", empty("Backups need a target: an S3 bucket or a directory.")),
    section("Running", JOBS, status.jobs, "id"),
    volumes(status, writable),
    section("Standby volumes", STANDBYS, status.standbys, "volume"),
    section("Starting at a mirror's promotion", PAUSED, paused, "key"),
    section("Schedules", SCHEDULES, status.schedules, "id"),
    section("Targets", TARGETS, status.targets, "name"),
  ];
}

export function backupTargetPage(target) {
  const path = `${targetPath(target)}/backups`;
  const listed = read(path, [], { seconds: 300 });
  const rows = listed?.backups.filter(matches).map((each) => ({ ...each, target })).reverse();
  const columns = [
    column("Volume", (each) => [each.volume, each.renamedTo && small(` now ${each.renamedTo}`), onPhone(taken(each))], { kind: "name" }),
    column("Taken", taken, WIDE),
    column("Labels", (each) => row(pairs(each.labels).map((pair) => badge(pair))), WIDE),
    ...BACKUPS,
  ];
  return [
    pageHead(target, { parent: link("#/backups", "Backups"), actions: actionButton(restoreAll, target) }),
    listed?.warnings && box("panel", empty(`Warning: ${listed.warnings.join("; ")}.`)),
    box(
      "panel",
      box("toolbar", searchBox("Search by volume or label")),
      !rows && errorOf(path)
        ? empty(errorOf(path).message)
        : table(columns, pageOf(rows), { key: (each) => each.volumeId + each.id, none: empty("There is no backup.") }),
      pager(rows?.length),
    ),
  ];
}
