// The scenes of `sandrift demo`: their buttons, and the steps of the last one. Only a demo's servers have them.
import { send } from "../data/api.js";
import { hasRole } from "../data/connection.js";
import { read, refreshAll } from "../data/queries.js";
import { make } from "../ui/dom.js";
import { badge, button, notice, panel, row, soft } from "../ui/widgets.js";

/** Enough for the story's whole summary. */
const MOST_LINES = 7;
const OUTCOMES = { playing: "info", passed: "good", failed: "bad" };

let refusal = null;

async function play(scene) {
  refusal = await send("POST", "/v1/demo", { scene }).then(
    () => null,
    (error) => error.message,
  );
  refreshAll();
}

const offer = ({ scene, button: label, about }, i) =>
  row(button(label, () => play(scene), { class: i ? "" : "primary", "data-scene": scene }), soft(about));

const readDemo = () => read("/v1", [], { seconds: Infinity })?.demo && read("/v1/demo", [], { seconds: 0.5 });

/** The story measures the gain at its hosts. The servers' figure for single sessions would contradict it. */
export function isGainToldByDemo() {
  const { outcome, steps = [] } = readDemo() || {};
  return outcome === "playing" || steps.some(({ lines }) => lines.some((line) => line.includes("times as much")));
}

export function demoPanel() {
  const demo = readDemo();
  if (!demo) return null;
  const { offers, steps, step, outcome } = demo;
  const toneOf = (number) => (number < step ? "good" : number === step ? OUTCOMES[outcome] : "ahead");
  const item = ({ title, lines }, i) =>
    make(
      "li",
      { class: toneOf(i + 1), "aria-current": i + 1 === step && "step" },
      make("b", {}, `${i + 1}. ${title}`),
      lines.slice(-MOST_LINES).map((line) => make("p", {}, line.replace(/(\d) (%|s\b|Mbit)/g, "$1\u00a0$2"))),
    );
  return panel(
    "Demo",
    outcome && badge(outcome, OUTCOMES[outcome]),
    steps.length > 0 && make("ol", { class: "steps", "aria-live": "polite" }, steps.map(item)),
    hasRole("admin") && offers.map(offer),
    refusal && offers.length > 0 && notice("bad", refusal),
  );
}
