// A volume's snapshots on a time line and in a table, the chosen one with its actions, and the schedules.
import { actionButton } from "../../actions/dialog.js";
import { labelSnapshot } from "../../actions/life.js";
import {
  addSchedule,
  deleteSnapshot,
  editSchedule,
  publishSnapshot,
  removeSchedule,
  rollBack,
  takeSnapshot,
  unpublishSnapshot,
} from "../../actions/snapshots.js";
import { cloneSnapshot } from "../../actions/volumes.js";
import { read } from "../../data/queries.js";
import { route, setQuery } from "../../data/route.js";
import { box, make } from "../../ui/dom.js";
import { ago, many, size, time } from "../../ui/format.js";
import { buttonColumn, column, numberColumn, pageOf, pager, table } from "../../ui/table.js";
import {
  badge,
  button,
  copyable,
  empty,
  facts,
  loading,
  moment,
  notice,
  panel,
  row,
  small,
  soft,
  stateBadge,
  volumeLink,
} from "../../ui/widgets.js";
import { snapshotChanges } from "./changes.js";

/** Servers walk their indexes for sizes, so these are asked for seldom. */
const SIZES_SECONDS = 60;
const CROWD = 40;

const bare = (snapshot) => snapshot.name.split(":")[1];
const choose = (snapshot) => setQuery({ snapshot: bare(snapshot), since: "", page: route().query.page });

/** The oldest first; sizes follow when they are counted. */
function readSnapshots(volume) {
  const path = `/v1/snapshots?volume=${volume}`;
  const snapshots = read(`${path}&sizes=false`, ["snapshots", "volumes"])?.snapshots;
  if (!snapshots?.length) return snapshots;
  const slot = `sizes of ${volume} ${snapshots.map((each) => [each.number, each.clones.length])}`;
  const sized = new Map(read(path, [], { seconds: SIZES_SECONDS, slot })?.snapshots.map((each) => [each.number, each]));
  return snapshots.map((each) => ({ ...sized.get(each.number), ...each }));
}

/** Hidden from screen readers: the table says the same. */
function timeLine(snapshots, current) {
  const first = Date.parse(snapshots[0].taken);
  const span = Math.max(Date.now(), Date.parse(snapshots.at(-1).taken), first + 1) - first;
  const most = Math.max(1, ...snapshots.map((snapshot) => snapshot.ownBytes ?? 0));
  const mark = (snapshot) =>
    make(
      "span",
      {
        class: snapshot === current ? "moment chosen" : "moment",
        style: { left: `${(100 * (Date.parse(snapshot.taken) - first)) / span}%` },
        title: `${bare(snapshot)}, ${time(snapshot.taken)}: frees ${size(snapshot.ownBytes)}`,
        onclick: () => choose(snapshot),
      },
      make("i", { style: { height: `${(100 * (snapshot.ownBytes ?? 0)) / most}%` } }),
    );
  return make(
    "div",
    { "aria-hidden": "true" },
    box(snapshots.length > CROWD ? "time-line crowded" : "time-line", snapshots.map(mark)),
    box("pager", ago(first), make("span", {}, "now")),
  );
}

function listPanel(snapshots, current) {
  const name = (snapshot) =>
    row(
      button(bare(snapshot), () => choose(snapshot), { class: "quiet", "aria-pressed": String(snapshot === current) }),
      snapshot.damaged && badge("damaged", "warn"),
      snapshot.published && stateBadge("published"),
      snapshot.holds?.length > 0 && badge("held"),
      snapshot.clones.length > 0 && badge(many(snapshot.clones.length, "clone")),
    );
  const columns = [
    column("Name", name, { kind: "name" }),
    column("Taken", (snapshot) => moment(snapshot.taken)),
    numberColumn("Frees", (snapshot) => size(snapshot.ownBytes)),
  ];
  return panel(
    "Snapshots",
    small("A bar is what deleting one would free"),
    timeLine(snapshots, current),
    table(columns, pageOf([...snapshots].reverse()), { key: bare }),
    pager(snapshots.length),
  );
}

function detailsPanel(snapshot, earlier) {
  const publishing = snapshot.published ? unpublishSnapshot : publishSnapshot;
  const actions = [cloneSnapshot, publishing, labelSnapshot, rollBack, deleteSnapshot];
  const labels = Object.entries(snapshot.labels).map(([key, value]) => badge(`${key}=${value}`));
  return panel(
    snapshot.name,
    actions.map((action) => actionButton(action, snapshot)),
    facts({
      Taken: `${time(snapshot.taken)}, ${ago(snapshot.taken)}`,
      Data: `${size(snapshot.readBytes)} of ${size(snapshot.sizeBytes)}`,
      Damaged: snapshot.damaged && "It may have lost data.",
      "Deleting it frees": size(snapshot.ownBytes),
      Shared: size(snapshot.sharedBytes),
      "Sizes are missing": snapshot.missing,
      Labels: labels.length > 0 && row(labels),
      "Held by": snapshot.holds?.length > 0 && snapshot.holds.map((hold) => hold.description).join("; "),
      Schedule: snapshot.schedule && !["backup", "mirror"].includes(snapshot.schedule) && `every ${snapshot.schedule}`,
      Clones: snapshot.clones.length > 0 && row(snapshot.clones.map(volumeLink)),
    }),
    snapshot.urls.length > 0 && copyable(snapshot.urls.join("\n")),
    snapshotChanges(snapshot.name, earlier.map((each) => each.name).reverse()),
  );
}

function schedulesPanel(volume) {
  const columns = [
    column("Every", (schedule) => schedule.every),
    column("At", ({ at = "00:00", zone = "UTC" }) => `${at} ${zone}`, { kind: "text" }),
    column("Keeps", (schedule) => schedule.keep),
    column("Next", ({ next, paused, lastError }) => [paused ? "starts at promotion" : moment(next), lastError && notice("warn", lastError)], { kind: "text" }),
    buttonColumn((schedule) => [editSchedule, removeSchedule].map((action) => actionButton(action, schedule, "quiet"))),
  ];
  const { schedules, warnings = [] } = read(`/v1/volumes/${volume}/schedules`, ["schedules", "snapshots"]) ?? {};
  return panel(
    "Schedules",
    actionButton(addSchedule, volume),
    table(columns, schedules, { none: soft("No snapshots are taken automatically.") }),
    ...warnings.map((warning) => notice("warn", warning)),
  );
}

export function snapshotsTab({ name }) {
  const snapshots = readSnapshots(name);
  const schedules = schedulesPanel(name);
  if (!snapshots) return loading();
  if (!snapshots.length)
    return [
      box(
        "panel",
        empty(
          "There is no snapshot yet. One takes space only as the volume is overwritten.",
          actionButton(takeSnapshot, name),
        ),
      ),
      schedules,
    ];
  const current = snapshots.find((snapshot) => bare(snapshot) === route().query.snapshot) ?? snapshots.at(-1);
  return box(
    "columns top",
    box("stack", detailsPanel(current, snapshots.slice(0, snapshots.indexOf(current))), schedules),
    listPanel(snapshots, current),
  );
}
