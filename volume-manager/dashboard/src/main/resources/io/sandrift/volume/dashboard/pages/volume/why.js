// "Why is it slow?": the servers watch the volume for some seconds, and name the causes.
import { actionButton } from "../../actions/dialog.js";
import { limitVolume } from "../../actions/limits.js";
import { read, redraw } from "../../data/queries.js";
import { route, setQuery } from "../../data/route.js";
import { commandLine } from "../../ui/command.js";
import { box, make } from "../../ui/dom.js";
import { count, micros, percent, rate } from "../../ui/format.js";
import { button, copyable, loading, meter, panel, prose, soft, volumeLink } from "../../ui/widgets.js";

const CAUSES = {
  limit: "Its own limit",
  host: "The host",
  neighbour: "A busy neighbour",
  rebuild: "A rebuild or move",
  disk: "The disk",
  network: "The network",
  processor: "Processor time",
  none: "Nothing holds it back",
};

/** Counts the clicks: each is a new query. */
let round = 0;

function measure() {
  round++;
  setQuery({ why: "now" });
  redraw();
}

export const whyButton = () => button("Why is it slow?", measure, { id: "why" });

function finding(name, { cause, share, subject, summary, advice }) {
  const title = CAUSES[cause] ?? cause;
  const toLimit = { limit: name, neighbour: subject }[cause];
  return make(
    "li",
    { "data-cause": cause },
    box("share", cause !== "none" && [make("b", {}, percent(share)), meter(share, `Share: ${title}`, "warn")]),
    box(
      "",
      make("h3", {}, title, subject && [": ", cause === "neighbour" ? volumeLink(subject) : subject]),
      make("p", {}, prose(summary)),
      soft(prose(advice)),
      toLimit && actionButton(limitVolume, toLimit),
    ),
  );
}

function diagnosis(name, { seconds, use, queueDepth, findings, locality, zones }) {
  return [
    soft(
      `Over ${seconds} s: ${count(use.iops)} IOPS, ${rate(use.bytesPerSecond)}, ${micros(use.latencyMicros)} a command, ${queueDepth.toFixed(1)} commands under way.`,
    ),
    make(
      "ol",
      { class: "feed findings" },
      findings.map((each) => finding(name, each)),
    ),
    locality && make("p", { class: "locality" }, make("b", {}, "Locality: "), prose(locality.summary)),
    zones && make("p", { class: "locality" }, make("b", {}, "Zones: "), zones.summary),
    copyable(commandLine(["volume", "why", name])),
  ];
}

export function whyPanel(name) {
  if (!route().query.why) return null;
  const answer = read(`/v1/volumes/${name}/why`, [], { seconds: Infinity, slot: `why ${name} ${round}` });
  return panel(
    "Why is it slow?",
    [button("Measure again", measure), button("Hide", () => setQuery({ why: "" }))],
    make(
      "div",
      { role: "status" },
      answer ? diagnosis(name, answer) : loading("Watching its commands for a few seconds…"),
    ),
  );
}
