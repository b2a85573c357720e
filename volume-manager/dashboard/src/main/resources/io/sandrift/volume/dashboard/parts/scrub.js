// What the servers' scrubs have found: damaged blocks, and copies that differed.
import { actionButton } from "../actions/dialog.js";
import { startScrub } from "../actions/scrub.js";
import { read } from "../data/queries.js";
import { box } from "../ui/dom.js";
import { ago, many, percent, size } from "../ui/format.js";
import { column, table } from "../ui/table.js";
import { badge, meter, notice, panel, row, serverLink, volumeLink } from "../ui/widgets.js";

const MOST_RANGES = 10;

function progress({ state, doneBytes, totalBytes, lastEnded }) {
  if (state === "idle") return lastEnded ? `ended ${ago(lastEnded)}` : "none has ended";
  if (state !== "running") return badge(state === "comparing" ? "comparing copies" : "repairing", "info");
  const done = totalBytes ? doneBytes / totalBytes : 0;
  return box("with-meter", percent(done), meter(done, "Scrubbed"));
}

function checksums({ foundBlocks, damagedBlocks, lastEnded }) {
  if (damagedBlocks) return badge(`${many(damagedBlocks, "block")} damaged`, "bad");
  if (foundBlocks) return badge(`${many(foundBlocks, "block")} repaired`, "warn");
  return lastEnded ? badge("no damage", "good") : "–";
}

function copies({ state, lastEnded, comparison = {} }) {
  const { differingBytes, unrepairedBytes, skippedPartitions } = comparison;
  const found = [
    unrepairedBytes > 0 && badge(`${size(unrepairedBytes)} differ`, "bad"),
    differingBytes > unrepairedBytes && badge(`${size(differingBytes - unrepairedBytes)} repaired`, "warn"),
    skippedPartitions > 0 && badge(`${many(skippedPartitions, "partition")} skipped`, "warn"),
  ].filter(Boolean);
  return found.length ? row(found) : state === "idle" && lastEnded ? badge("none differed", "good") : "–";
}

const COLUMNS = [
  column("Server", ({ server }) => serverLink(server)),
  column("Scrub", progress, { kind: "text" }),
  column("Checksums", checksums, { kind: "wide" }),
  column("Copies", copies, { kind: "wide" }),
  column("Found", (server) => row(checksums(server), copies(server)), { kind: "narrow" }),
];

const place = ({ names, offset, length }) => [
  `${size(length)} at ${size(offset)} of `,
  names.map((name, i) => [i > 0 && ", ", volumeLink(name)]),
];

const ranges = ({ server, damage, comparison }) => [
  ...damage.map((range) => notice("bad", place(range), `: damaged at ${server}.`)),
  ...(comparison?.ranges ?? []).map((range) =>
    notice(
      range.repaired ? "warn" : "bad",
      place(range),
      `: the copy at ${range.copyAt} ${range.repaired ? "differed, and is repaired" : "differs"}.`,
    ),
  ),
];

export function scrubPanel() {
  const servers = read("/v1/scrub", ["servers", "alerts"])?.servers;
  const found = servers?.flatMap(ranges) ?? [];
  return panel(
    "Scrubs",
    actionButton(startScrub),
    table(COLUMNS, servers, { key: ({ server }) => server }),
    found.slice(0, MOST_RANGES),
    found.length > MOST_RANGES && notice("info", "'sandrift store scrub --status' lists more."),
  );
}
