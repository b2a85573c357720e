// Deleted volumes that can be restored, and the snapshots that have outlived their volumes.
import { actionButton } from "../actions/dialog.js";
import { emptyTrash, purgeVolume, restoreVolume } from "../actions/life.js";
import { deleteSnapshot, publishSnapshot, unpublishSnapshot } from "../actions/snapshots.js";
import { cloneSnapshot } from "../actions/volumes.js";
import { read } from "../data/queries.js";
import { box } from "../ui/dom.js";
import { count, duration, size } from "../ui/format.js";
import { buttonColumn, column, numberColumn, pageOf, pager, table } from "../ui/table.js";
import { empty, moment, pageHead, panel, small } from "../ui/widgets.js";

const buttons = (actions, subject) => actions.map((action) => actionButton(action, subject, "quiet"));

const VOLUME_COLUMNS = [
  column("Name", (volume) => volume.name, { kind: "name" }),
  numberColumn("Size", (volume) => size(volume.sizeBytes), { kind: "wide" }),
  numberColumn("Used", ({ allocatedBytes }) => (allocatedBytes === undefined ? small("shared") : size(allocatedBytes)), {
    kind: "wide",
  }),
  numberColumn("Snapshots", (volume) => count(volume.snapshots), { kind: "wide" }),
  column("Deleted", (volume) => moment(volume.deleted)),
  column("Kept until", (volume) => moment(volume.until), { kind: "wide" }),
  buttonColumn((volume) => buttons([restoreVolume, purgeVolume], volume)),
];

const SNAPSHOT_COLUMNS = [
  column("Name", (snapshot) => snapshot.name, { kind: "name" }),
  numberColumn("Size", (snapshot) => size(snapshot.sizeBytes), { kind: "wide" }),
  column("Taken", (snapshot) => moment(snapshot.taken), { kind: "wide" }),
  column("Volume deleted", (snapshot) => moment(snapshot.volumeDeleted), { kind: "wide" }),
  buttonColumn((snapshot) =>
    buttons([cloneSnapshot, snapshot.published ? unpublishSnapshot : publishSnapshot, deleteSnapshot], snapshot),
  ),
];

function about({ retentionSeconds }) {
  return retentionSeconds
    ? `A deleted volume stays for ${duration(retentionSeconds)}, unless its space is needed. That space counts as free.`
    : "Deletions are final, since the setting volume.trash is 0s.";
}

export function trashPage() {
  const trash = read("/v1/trash", ["volumes", "snapshots"]);
  const kept = read("/v1/snapshots?sizes=false&volumeDeleted=true&limit=5000", ["volumes", "snapshots"])?.snapshots;
  return [
    pageHead("Trash", { about: trash && about(trash), actions: trash?.volumes.length > 0 && actionButton(emptyTrash) }),
    box(
      "panel",
      table(VOLUME_COLUMNS, pageOf(trash?.volumes), { key: (volume) => volume.id, none: empty("The trash is empty.") }),
      pager(trash?.volumes.length),
    ),
    kept?.length > 0 &&
      panel(
        "Snapshots of deleted volumes",
        small("They stay until you delete them"),
        table(SNAPSHOT_COLUMNS, kept, { key: (snapshot) => snapshot.reservedName }),
      ),
  ];
}
