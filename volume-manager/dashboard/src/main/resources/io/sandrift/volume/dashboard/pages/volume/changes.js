// The ranges in which a snapshot differs from an earlier one.
import { withQuery } from "../../data/api.js";
import { read } from "../../data/queries.js";
import { chosen } from "../../data/route.js";
import { commandLine } from "../../ui/command.js";
import { count, many, size, sum } from "../../ui/format.js";
import { asChoices, column, filter, numberColumn, table } from "../../ui/table.js";
import { copyable, disclosure, loading, row } from "../../ui/widgets.js";

const MOST_RANGES = 100;

/** Answers that are read; the command reads all. */
const MOST_PARTS = 16;

const COLUMNS = [
  column("Reads", (range) => (range.zero ? "zeros" : "data")),
  numberColumn("Offset", (range) => count(range.offset)),
  numberColumn("Length", (range) => size(range.length)),
];

function difference(name, since) {
  let ranges = [];
  let offset = 0;
  for (let part = 0; part < MOST_PARTS && offset != null; part++) {
    const answer = read(withQuery(`/v1/snapshots/${name}/changes`, { since, offset }), [], { seconds: Infinity });
    if (!answer) return loading();
    ranges = ranges.concat(answer.ranges);
    offset = answer.nextOffset;
  }
  const total = (zero) => size(sum(ranges, (range) => (range.zero === zero ? range.length : 0)));
  const summary = `${many(ranges.length, "range")}${offset == null ? "" : ` in the first ${size(offset)}`}: ${total(false)} of data, ${total(true)} of zeros`;
  return [
    disclosure(summary, table(COLUMNS, ranges.slice(0, MOST_RANGES))),
    copyable(commandLine(["snapshot", "changes", since, name].filter(Boolean))),
  ];
}

export function snapshotChanges(name, earlierNames) {
  const choices = { "": "Compare with…", ...asChoices(earlierNames), empty: "an empty volume" };
  const since = chosen("since", choices);
  return [row(filter("since", "Compare with", choices)), since && difference(name, since !== "empty" && since)];
}
