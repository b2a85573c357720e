// The disks of all servers, or of one.
import { actionButton } from "../actions/dialog.js";
import { addCommand, addDisk, drainDisk, isDead, nameOf, removeDisk, replaceCommand, undrainDisk } from "../actions/disks.js";
import { hasRole } from "../data/connection.js";
import { read } from "../data/queries.js";
import { box } from "../ui/dom.js";
import { duration, percent, size } from "../ui/format.js";
import { buttonColumn, column, table } from "../ui/table.js";
import { badge, copyable, disclosure, meter, notice, onPhone, panel, row, serverLink, small, soft, stateBadge } from "../ui/widgets.js";

const tone = (disk) => (isDead(disk) ? "bad" : ({ ok: "good", unknown: "warn" }[disk.state] ?? "info"));

function used({ usedBytes, capacityBytes }) {
  if (!capacityBytes) return "–";
  const share = usedBytes / capacityBytes;
  return box("with-meter", percent(share), meter(share, "Used"));
}

function drive({ device, model, serial, slot, encrypted }) {
  const listed = (...parts) => parts.filter(Boolean).join(", ");
  return box("drive", listed(device, model, encrypted && "encrypted"), small(listed(serial && `serial ${serial}`, slot && `slot ${slot}`)));
}

const smart = ({ smartAgeSeconds: age }) => small(age === undefined ? "no SMART report" : `SMART report ${duration(age)} old`);

const readKey = () => read("/v1/disk-key", ["servers", "alerts"]);

const hasOldKey = ({ server, name }) => readKey()?.servers.some((each) => each.name === server && each.oldKeyDisks.includes(name));

function keyNotice() {
  const key = readKey();
  return ["unsaved", "rotating"].includes(key?.state) && notice("warn", `The disk key is being changed: ${key.summary}.`);
}

const badges = (disk) =>
  row(
    !(disk.state === "ok" && (disk.full || disk.failing || disk.slow)) && badge(disk.state, tone(disk)),
    ["full", "failing"].map((trouble) => disk[trouble] && badge(trouble, "bad")),
    ["slow", "worn", "hot"].map((trouble) => disk[trouble] && badge(trouble, "warn")),
    hasOldKey(disk) && badge("old key", "warn"),
    disk.canGrowToBytes && badge("can grow", "info"),
    disk.plain && disk.state !== "drained" && badge("unencrypted", disk.plain === "allowed" ? "info" : "warn"),
  );

function buttons(disk, all) {
  if (disk.state === "unknown" || all.filter(({ server }) => server === disk.server).length < 2) return null;
  return row(
    !isDead(disk) && actionButton(disk.state === "ok" ? drainDisk : undrainDisk, nameOf(disk), "quiet"),
    disk.name !== "data-dir" && disk.state !== "removing" && actionButton(removeDisk, nameOf(disk), "quiet"),
  );
}

const readDisks = () => read("/v1/disks", ["servers", "alerts", "maps"]);

/** A badge for each disk of a server that doesn't work. */
const deadDiskBadges = (server) =>
  (readDisks()?.disks ?? []).filter((disk) => disk.server === server && isDead(disk)).map(({ name, state }) => badge(`${name} ${state}`, "bad"));

/** A server with a dead disk isn't green. */
export function serverBadges({ id, state }) {
  const disks = deadDiskBadges(id);
  return disks.length > 0 ? [badge(state, "warn"), disks] : stateBadge(state);
}

function driveCommands(disks = []) {
  const troubled = disks.filter((disk) => disk.name !== "data-dir" && (isDead(disk) || disk.failing || disk.worn));
  return disclosure(
    "Add a blank drive, or replace a disk",
    box(
      "stack",
      soft("Run these as root on the disk's machine. lsblk shows the new drive's name."),
      copyable(addCommand),
      (troubled.length > 0 ? troubled.map(nameOf) : ["SERVER:DISK"]).map((name) => copyable(replaceCommand(name))),
    ),
  );
}

export function disksPanel(server) {
  const all = readDisks();
  const disks = all?.disks.filter((each) => !server || each.server === server);
  const columns = [
    column("Disk", ({ name, path, drives }) => [box("drive", name, small(path)), onPhone(drives?.map(drive))], { kind: "text" }),
    !server && column("Server", (disk) => serverLink(disk.server)),
    column("Drive", (disk) => (disk.drives?.length ? [disk.drives.map(drive), smart(disk)] : "–"), { kind: "text wide" }),
    column("Class", ({ diskClass }) => diskClass ?? "–", { kind: "wide" }),
    column("Size", ({ capacityBytes }) => (capacityBytes ? size(capacityBytes) : "–"), { kind: "wide" }),
    column("Used", used, { kind: "text wide" }),
    column("State", badges),
    buttonColumn((disk) => buttons(disk, disks)),
  ];
  return panel(
    "Disks",
    actionButton(addDisk),
    table(columns, disks, { key: nameOf }),
    !server &&
      all?.classes?.length > 1 &&
      small(all.classes.map((sum) => `${sum.diskClass}: ${size(sum.usedBytes)} of ${size(sum.capacityBytes)} used`).join("; ")),
    disks
      ?.filter(({ advice, state }) => advice && state !== "unknown")
      .map((disk) => notice(isDead(disk) ? "bad" : "warn", `${nameOf(disk)} is ${disk.state}: ${disk.advice}`)),
    disks
      ?.filter(({ failing, worn }) => failing || worn)
      .map((disk) => notice(disk.failing ? "bad" : "warn", `Replace the drive of ${nameOf(disk)}: ${disk.failing ?? disk.worn}.`)),
    keyNotice(),
    hasRole("admin") && driveCommands(disks),
  );
}
