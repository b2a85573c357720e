// What the pages of all backups, of a target and of a volume have in common.
import { editSchedule, keeps, removeSchedule, volumesOf } from "../actions/backup-setup.js";
import { cancelJob, deleteBackup } from "../actions/backups.js";
import { actionButton } from "../actions/dialog.js";
import { restore } from "../actions/restores.js";
import { read } from "../data/queries.js";
import { ago, size } from "../ui/format.js";
import { buttonColumn, column, table } from "../ui/table.js";
import { badge, link, moment, onPhone, panel, row, small } from "../ui/widgets.js";

export const WIDE = { kind: "wide" };
export const TEXT = { kind: "text" };
export const age = (instant) => (instant ? ago(instant) : "never");
export const taken = (backup) => (backup.taken ? moment(backup.taken) : backup.id);
export const targetLink = (name) => (name ? link(`#/backups/${name}`, name) : "–");
export const failure = (error) => [badge("failing", "bad"), small(` ${error}`)];

/** With `writable`, the names of the targets that take backups. */
export function readBackups(seconds = 3) {
  const status = read("/v1/backups", ["volumes"], { seconds });
  return status && { ...status, writable: status.targets.filter((target) => target.writable).map((target) => target.name) };
}

/** How well one volume is backed up at one target. */
export function backupState(each) {
  if (each.loss) return badge("may have lost data", "bad");
  if (each.damaged) return badge(`${each.damaged} damaged`, "bad");
  if (each.lastError) return failure(each.lastError);
  if (each.overdue) return badge("overdue", "warn");
  return each.newest ? badge("ok", "good") : badge("no backup", "warn");
}

export const section = (title, columns, rows, key) =>
  rows.length > 0 && panel(title, null, table(columns, rows, { key: (each) => each[key] }));

export const JOBS = [
  column("Job", (job) => job.detail, TEXT),
  column("Server", (job) => job.server, WIDE),
  buttonColumn((job) => actionButton(cancelJob, job, "quiet")),
];

export const SCHEDULES = [
  column("Volumes", (each) => [volumesOf(each), onPhone("to ", targetLink(each.target))], TEXT),
  column("Keeps", keeps, TEXT),
  column("Verifies every", (each) => each.verifyEvery ?? "never", WIDE),
  column("Target", (each) => targetLink(each.target), WIDE),
  buttonColumn((each) => [editSchedule, removeSchedule].map((action) => actionButton(action, each, "quiet"))),
];

const condition = (backup) =>
  row(
    backup.damage ? [badge("damaged", "bad"), small(backup.damage)] : backup.verified ? `verified ${ago(backup.verified)}` : "not verified",
    backup.lossAfter && badge("after a loss", "bad"),
    backup.incomplete && badge("incomplete group", "bad"),
    backup.lockedUntil && small("locked until ", moment(backup.lockedUntil)),
  );

/** The last columns of a list of backups, each of which has a `target`. */
export const BACKUPS = [
  column("Size", (each) => size(each.sizeBytes), WIDE),
  column("Data", (each) => size(each.heldBytes), WIDE),
  column("Added", (each) => size(each.addedBytes), WIDE),
  column("State", condition, TEXT),
  buttonColumn((each) => [each.taken && actionButton(restore, each, "quiet"), actionButton(deleteBackup, each, "quiet")]),
];
