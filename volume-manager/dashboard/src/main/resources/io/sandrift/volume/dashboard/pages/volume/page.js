// One volume: its head, and the tab that the address names.
import { promote } from "../../actions/backups.js";
import { actionButton } from "../../actions/dialog.js";
import { giveUpImport } from "../../actions/imports.js";
import { deleteVolume, protectVolume, renameVolume, unprotectVolume } from "../../actions/life.js";
import { releaseVolume } from "../../actions/mirror-points.js";
import { takeSnapshot } from "../../actions/snapshots.js";
import { cloneVolume, growVolume } from "../../actions/volumes.js";
import { hasRole } from "../../data/connection.js";
import { isNotFound, read } from "../../data/queries.js";
import { eventLog } from "../../parts/events.js";
import { mirrorLink } from "../../parts/mirrors.js";
import { isMirrorStandby, isStandby, volumeBadges } from "../../parts/volumes.js";
import { link, loading, moment, notFound, notice, pageHead, soft, tabs, volumeLink } from "../../ui/widgets.js";
import { accessTab } from "./access.js";
import { backupsTab } from "./backups.js";
import { replicasTab } from "./replicas.js";
import { snapshotsTab } from "./snapshots.js";
import { summaryTab } from "./summary.js";
import { whyButton, whyPanel } from "./why.js";

const TABS = new Map([
  ["", ["Summary", summaryTab]],
  ["access", ["Hosts", accessTab]],
  ["snapshots", ["Snapshots", snapshotsTab]],
  ["backups", ["Backups", backupsTab]],
  ["replicas", ["Copies", replicasTab]],
  ["history", ["History", (volume) => eventLog(volume.name), "admin"]],
]);

const departureNotice = ({ name, mirror }) =>
  notice(
    "warn",
    "This volume has left its mirror, and is closed to hosts. A promotion opens it only with an older recovery point.",
    soft("The mirror ", mirrorLink(mirror.name), " shows whether it is held, or goes to the trash. Release it to keep it as an ordinary volume."),
    actionButton(releaseVolume, { mirror: mirror.name, volume: name }),
  );

function importNotice({ name, mirror, import: mark }) {
  const { id, source, began } = mark;
  if (isMirrorStandby(mark)) {
    return notice(
      "info",
      "This is a mirror's standby: it is closed to hosts until its mirror is promoted here.",
      soft(mirror ? ["The mirror ", mirrorLink(mirror.name)] : link("#/mirrors", "Mirrors"), " shows how old its data are."),
    );
  }
  if (isStandby(mark)) {
    return notice(
      "info",
      "This is a standby: it takes each new backup, and is closed to hosts until it is promoted.",
      soft(link("#/backups", "Backups"), " shows how old its data are."),
      actionButton(promote, name),
    );
  }
  if (id.startsWith("restore-")) {
    return notice(
      "warn",
      "This volume is closed to hosts until its restore ends.",
      soft("The restore of ", source, " began at ", moment(began), ". If it has failed, repeat it, roll back to a snapshot from before it, or delete the volume."),
    );
  }
  return notice(
    "warn",
    "This volume is incomplete, and closed to hosts until its import ends.",
    soft("The import from ", source, " began at ", moment(began), ". If it was cut off, repeat it, or roll back."),
    actionButton(giveUpImport, name),
  );
}

function actionsOf(volume) {
  if (isMirrorStandby(volume.import)) return [];
  if (volume.copy) return [deleteVolume];
  return [growVolume, takeSnapshot, cloneVolume, renameVolume, volume.protected ? [unprotectVolume] : [protectVolume, deleteVolume]].flat();
}

export function volumePage(name, tab = "") {
  const path = `/v1/volumes/${name.toLowerCase()}`;
  const volume = read(path, ["volumes", "maps", "snapshots", "sessions"], { seconds: tab ? 10 : 2 });
  if (isNotFound(path))
    return notFound(`There is no volume ${name}.`, hasRole("admin") && link(`#/history?volume=${name}`, "See what happened to it"));
  if (!TABS.has(tab)) return notFound("There is no such page.", volumeLink(name));
  if (!volume) return loading();
  const offered = [...TABS].filter(([, [, , role]]) => hasRole(role));
  const titles = Object.fromEntries(offered.map(([key, [title]]) => [key, title]));
  const [, drawTab] = TABS.get(tab);
  return [
    pageHead(volume.name, {
      parent: link("#/volumes", "Volumes"),
      badges: volumeBadges(volume),
      actions: [
        whyButton(),
        actionsOf(volume).map((action) => actionButton(action, volume.name)),
      ],
    }),
    volume.mirror?.departed ? departureNotice(volume) : volume.import && importNotice(volume),
    volume.damaged &&
      notice("warn", "This volume may have lost data. Restore a backup from before the loss, or check it and accept the loss."),
    volume.copy && notice("warn", "This volume is closed to hosts until its copy is complete.", soft(volume.copy.detail)),
    tabs(`#/volumes/${volume.name}`, titles, tab),
    whyPanel(volume.name),
    drawTab(volume),
  ];
}
