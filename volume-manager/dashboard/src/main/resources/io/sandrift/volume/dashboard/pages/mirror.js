// One mirror: its roles, lag, volumes and recovery points, and the actions that its role allows.
import { actionButton } from "../actions/dialog.js";
import { demoteMirror, promoteMirror } from "../actions/mirror-roles.js";
import { adoptVolumes, syncMirror, testMirror, verifyMirror } from "../actions/mirror-standby.js";
import { changeMirror, deleteMirror, intervalText } from "../actions/mirrors.js";
import { mirrorPath, readMirror } from "../data/mirrors.js";
import { isNotFound } from "../data/queries.js";
import { age, WIDE } from "../parts/backups.js";
import { adviceTone, lagOf, mirrorProgress, mirrorState } from "../parts/mirrors.js";
import { ago, size, time } from "../ui/format.js";
import { buttonColumn, column, table } from "../ui/table.js";
import { empty, figures, link, loading, moment, notFound, notice, pageHead, panel, row, soft, volumeLink } from "../ui/widgets.js";

/** @import { Mirror, Point } from "../data/mirrors.js" */

const ROLES = {
  active: "hosts use the volumes",
  closing: "hosts are being shut out",
  demoted: "closed; either site can be promoted",
  standby: "closed; copies the changes",
  opening: "about to admit hosts",
};

/** @param {Mirror} mirror */
function actionsOf({ role, state, points, advice }) {
  const hasCopy = role === "standby" && points.length > 0;
  return [
    state !== "split" && state !== "switching" && syncMirror,
    hasCopy && testMirror,
    hasCopy && verifyMirror,
    role === "standby" && advice.includes("mirror adopt") && adoptVolumes,
    role === "active" && changeMirror,
    (role === "active" || role === "closing") && demoteMirror,
    (hasCopy || role === "demoted" || role === "opening" || state === "split" || advice.includes("mirror promote")) && promoteMirror,
    deleteMirror,
  ].filter(Boolean);
}

/** @param {Mirror} mirror */
function summary(mirror) {
  const { role, peerRole, pair, syncedAt, verified, differingBytes } = mirror;
  return figures(
    ["Here", role, ROLES[role]],
    [`At ${pair}`, peerRole ?? "unknown", peerRole ? ROLES[peerRole] : "it doesn't answer, or lacks the mirror"],
    ["Lag", lagOf(mirror), syncedAt ? `the standby has all writes before ${time(syncedAt)}` : "the standby has no complete copy yet"],
    ["Verified", age(verified), verified && (differingBytes > 0 ? `${size(differingBytes)} differed` : "both sites were equal")],
  );
}

/** @param {Mirror} mirror */
function pointsTable(mirror) {
  const columns = [
    column("Data as of", (/** @type {Point} */ point) => moment(point.taken)),
    column("Age", (/** @type {Point} */ point) => ago(point.taken)),
    column("Snapshot", (/** @type {Point} */ point) => point.name, WIDE),
    mirror.role === "standby" && buttonColumn((/** @type {Point} */ point) => actionButton(testMirror, { ...mirror, point }, "quiet")),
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
    mirror.advice && notice(adviceTone(mirror), mirror.advice),
    summary(mirror),
    panel(
      "Volumes",
      null,
      row(mirror.volumes.map(volumeLink)),
      soft(mirror.label && `They are selected by the label ${mirror.label}. `, `Changes are copied every ${intervalText(mirror.intervalSeconds)}.`),
      mirrorProgress(mirror),
    ),
    panel("Recovery points", null, pointsTable(mirror)),
  ];
}
