// What the planner sees and does: each disk's load, slow parts, and the data on the move.
import { MODES, setBalance } from "../actions/balance.js";
import { actionButton } from "../actions/dialog.js";
import { nameOf } from "../actions/disks.js";
import { read } from "../data/queries.js";
import { box } from "../ui/dom.js";
import { count, micros, percent, size } from "../ui/format.js";
import { column, numberColumn, pageOf, pager, table } from "../ui/table.js";
import { badge, meter, notice, panel, row, serverLink, small, volumeLink } from "../ui/widgets.js";

const MOST_ROWS = 10;

export const readBalance = () => read("/v1/balance", [], { seconds: 2 });
export const delay = ({ waitMillis }) => (waitMillis ? micros(1000 * waitMillis) : "–");

function diskTable({ disks, slow }) {
  const isSlow = ({ server, name }) => slow.some((part) => part.server === server && part.disk === name);
  const columns = [
    column("Server", ({ server }) => serverLink(server)),
    column("Disk", (disk) => row(disk.name, isSlow(disk) && badge("slow", "warn"))),
    column("Class", ({ diskClass }) => diskClass, { kind: "wide" }),
    column("Busy", ({ busy }) => box("with-meter", percent(busy), meter(busy, "Busy")), { kind: "text wide" }),
    numberColumn("Delay", delay),
    numberColumn("Heat, IOPS", ({ heat }) => count(heat)),
    numberColumn("Used", ({ usedBytes }) => size(usedBytes), { kind: "wide" }),
  ];
  return [table(columns, pageOf(disks), { key: nameOf }), pager(disks.length)];
}

const MOVE_COLUMNS = [
  column("Volume", ({ volume }) => volumeLink(volume)),
  numberColumn("Partition", ({ partition }) => count(partition), { kind: "wide" }),
  numberColumn("Size", ({ bytes }) => size(bytes), { kind: "wide" }),
  column("From", ({ from }) => from),
  column("To", ({ to }) => to),
  column("Why it leaves that disk", ({ reason }) => reason, { kind: "text" }),
];

export function balanceNotices() {
  const { obstacle, slow = [], limits = [] } = readBalance() ?? {};
  return [
    slow.map(({ server, disk, reason, remedy }) =>
      notice("warn", `${disk ? `Disk ${server}:${disk}` : `Server ${server}`} is slow: ${reason}${remedy ? `; ${remedy}` : ""}.`),
    ),
    limits.map(({ volume, maxIops, protects }) =>
      notice("warn", `${volume} is limited to ${count(maxIops)} IOPS, so that ${protects} gets its minimum.`),
    ),
    obstacle && notice("warn", `The planner is held up: ${obstacle}.`),
  ];
}

export function balancePanels() {
  const status = readBalance();
  if (!status) return null;
  const { mode, moves, disks } = status;
  const cut = moves.length > MOST_ROWS && small(`${MOST_ROWS} of ${count(moves.length)}`);
  return [
    moves.length > 0 && panel("Data on the move", cut, table(MOVE_COLUMNS, moves.slice(0, MOST_ROWS))),
    panel("The planner", actionButton(setBalance), row(badge(`mode: ${mode}`, "info"), small(MODES[mode])), disks.length > 0 && diskTable(status)),
  ];
}
