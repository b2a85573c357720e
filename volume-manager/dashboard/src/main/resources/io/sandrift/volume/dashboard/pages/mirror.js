// One mirror: its roles, lag, volumes and recovery points, and the actions that its role allows.
import { actionButton } from "../actions/dialog.js";
import { prunePoints, releaseHeld, releaseVolume, setKeepTime } from "../actions/mirror-points.js";
import { demoteMirror, promoteMirror } from "../actions/mirror-roles.js";
import { adoptVolumes, syncMirror, testMirror, verifyMirror } from "../actions/mirror-standby.js";
import { changeMirror, deleteMirror } from "../actions/mirrors.js";
import { mirrorPath, readMirror } from "../data/mirrors.js";
import { isNotFound } from "../data/queries.js";
import { age, TEXT, WIDE } from "../parts/backups.js";
import { intervalText, lagOf, mirrorProgress, mirrorState, problemNotices } from "../parts/mirrors.js";
import { ago, count, size, time } from "../ui/format.js";
import { buttonColumn, column, numberColumn, table } from "../ui/table.js";
import { badge, empty, figures, link, loading, moment, notFound, pageHead, panel, row, soft, volumeLink } from "../ui/widgets.js";

/** @import { Departed, Mirror, Point } from "../data/mirrors.js" */

const ROLES = {
  active: "hosts use the volumes",
  closing: "hosts are being shut out",
  demoted: "closed; either site can be promoted",
  standby: "closed; copies the changes",
  opening: "about to admit hosts",
};

/** @param {Mirror} mirror */
function actionsOf({ role, state, cause, points, departed, problems }) {
  const isAdvised = (/** @type {string} */ command) => problems.some(({ advice }) => advice.includes(command));
  const hasCopy = role === "standby" && points.length > 0;
  return [
    state !== "split" && state !== "switching" && syncMirror,
    hasCopy && testMirror,
    hasCopy && verifyMirror,
    role === "standby" && isAdvised("mirror adopt") && adoptVolumes,
    [...departed, ...points].some(({ held }) => held) && releaseHeld,
    role === "active" && changeMirror,
    (role === "active" || role === "closing") && demoteMirror,
    (hasCopy || role === "demoted" || role === "opening" || state === "split" || (role === "active" && cause === "outdated")) && promoteMirror,
    deleteMirror,
  ].filter(Boolean);
}

/** @param {Mirror} mirror */
function summary(mirror) {
  const { role, peerRole, site, pair, syncedAt, verified, differingBytes } = mirror;
  return figures(
    [site ? `Here, at ${site}` : "Here", role, ROLES[role]],
    [`At ${pair}`, peerRole ?? "unknown", peerRole ? ROLES[peerRole] : "it doesn't answer, or lacks the mirror"],
    ["Lag", lagOf(mirror), syncedAt ? `the standby has all writes before ${time(syncedAt)}` : "the standby has no complete copy yet"],
    ["Verified", age(verified), verified && (differingBytes > 0 ? `${size(differingBytes)} differed` : "both sites were equal")],
  );
}

/** @param {Mirror} mirror */
function departedPanel({ name, departed }) {
  const columns = [
    column("Volume", (/** @type {Departed} */ each) => volumeLink(each.name), { kind: "name" }),
    column("What happens to it", (/** @type {Departed} */ each) => (each.held ? [badge("held", "bad"), " until you release it"] : "goes to the trash after the keep time"), TEXT),
    buttonColumn((/** @type {Departed} */ each) => actionButton(releaseVolume, { mirror: name, volume: each.name }, "quiet")),
  ];
  return (
    departed.length > 0 &&
    panel("Volumes that have left", null, soft("They are closed to hosts."), table(columns, departed, { key: (/** @type {Departed} */ each) => each.name }))
  );
}

/** @param {Mirror} mirror */
function pointsTable(mirror) {
  /** @param {Point} point */
  const notes = ({ name, held }) => row(name === mirror.opens && badge("opens by force", "info"), held && badge("held", "warn"));
  /** @param {Point} point */
  const buttons = (point) => [
    point !== mirror.points.at(-1) && actionButton(prunePoints, { ...mirror, point }, "quiet"),
    mirror.role === "standby" && actionButton(testMirror, { ...mirror, point }, "quiet"),
  ];
  const columns = [
    column("Data as of", (/** @type {Point} */ point) => moment(point.taken)),
    column("Age", (/** @type {Point} */ point) => ago(point.taken), WIDE),
    numberColumn("Volumes", (/** @type {Point} */ point) => count(point.volumeCount)),
    column("Note", notes),
    column("Snapshot", (/** @type {Point} */ point) => point.name, WIDE),
    buttonColumn(buttons),
  ];
  return table(columns, [...mirror.points].reverse(), { key: (/** @type {Point} */ point) => point.name, none: empty("There is no recovery point yet.") });
}

/** @param {string} name */
export function mirrorPage(name) {
  const mirror = readMirror(name);
  if (isNotFound(mirrorPath(name))) return notFound(`There is no mirror ${name}.`, link("#/mirrors", "See all mirrors"));
  if (!mirror) return loading();
  return [
    pageHead(name, {
      parent: link("#/mirrors", "Mirrors"),
      badges: mirrorState(mirror),
      actions: actionsOf(mirror).map((action) => actionButton(action, mirror)),
    }),
    problemNotices(mirror),
    summary(mirror),
    panel(
      "Volumes",
      null,
      row(mirror.volumes.length > 0 ? mirror.volumes.map(volumeLink) : "This mirror has no volume."),
      soft(mirror.label && `They are selected by the label ${mirror.label}. `, `Changes are copied every ${intervalText(mirror.intervalSeconds)}.`),
      mirrorProgress(mirror),
    ),
    departedPanel(mirror),
    panel(
      "Recovery points",
      actionButton(setKeepTime, mirror),
      pointsTable(mirror),
      soft(`As the standby, this site keeps older points for ${intervalText(mirror.keepSeconds)}.`),
    ),
  ];
}
