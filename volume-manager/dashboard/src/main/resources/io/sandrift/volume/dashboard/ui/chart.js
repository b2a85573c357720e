// Values over time, drawn by uPlot: with a cursor for mouse and keys, a summary for screen readers, and a table.
// No words are drawn among the lines; a threshold is named in the legend.
import { theme } from "./colours.js";
import { box, fill, make } from "./dom.js";
import { clock, count, day, micros, rate, ratio, size, time } from "./format.js";
import { column, numberColumn, table } from "./table.js";
import { button, small, swatch } from "./widgets.js";

const HEIGHT = 190;
const MARKED_HEIGHT = 260;
const PIN_WIDTH = 24;
const TABLE_ROWS = 15;
const BINARY_STEPS = Array.from({ length: 60 }, (_, i) => 2 ** i);
const CURSOR_STEPS = { ArrowLeft: -1, ArrowRight: 1, PageUp: -15, PageDown: 15, Home: -Infinity, End: Infinity };

const ink = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

function timeLabel(seconds, step) {
  const text = clock(seconds * 1000);
  if (step >= 86400 || text === "00:00:00") return day(seconds * 1000);
  return step >= 60 ? text.slice(0, 5) : text;
}

class TimeChart extends HTMLElement {
  #spec;
  #plot;
  #shape;
  #parts;
  #toggled = new Set();
  #resizes;
  #marks = box("marks");

  get spec() {
    return this.#spec;
  }

  set spec(spec) {
    this.#spec = spec;
    if (this.isConnected) this.#draw();
  }

  connectedCallback() {
    this.#parts = {
      holder: make("div", {
        class: "plot",
        tabindex: 0,
        role: "img",
        onkeydown: (event) => this.#onKey(event),
        onblur: () => this.#plot.setCursor({ left: -10, top: -10 }),
      }),
      legend: box("legend"),
      readout: make("p", { class: "unseen", "aria-live": "polite" }),
      details: make("details", { class: "as-table", ontoggle: () => this.#drawTable() }),
    };
    this.replaceChildren(...Object.values(this.#parts));
    this.#draw();
    this.#resizes = new ResizeObserver(() => this.#plot.setSize(this.#size()));
    this.#resizes.observe(this.#parts.holder);
  }

  disconnectedCallback() {
    this.#resizes.disconnect();
    this.#plot.destroy();
    this.#plot = this.#shape = undefined;
  }

  #size() {
    return { width: Math.max(200, this.#parts.holder.clientWidth), height: this.#spec.marks ? MARKED_HEIGHT : HEIGHT };
  }

  #isShown(line) {
    return this.#toggled.has(line.label) === Boolean(line.isOff);
  }

  #draw() {
    const { times, lines, isBinary } = this.#spec;
    const data = [times, ...lines.map((line) => line.values)];
    const shape = JSON.stringify([
      theme(),
      isBinary,
      lines.map((line) => [line.label, line.colour, this.#isShown(line)]),
    ]);
    if (shape === this.#shape) {
      this.#plot.setData(data);
    } else {
      this.#shape = shape;
      this.#plot?.destroy();
      this.#plot = new globalThis.uPlot(this.#options(), data, this.#parts.holder);
      this.#plot.over.append(this.#marks);
    }
    this.#parts.holder.setAttribute("aria-label", this.#summary());
    this.#drawLegend();
    this.#drawTable();
  }

  #options() {
    const { lines, isBinary, floor = 0, leastTop } = this.#spec;
    const axis = {
      stroke: ink("--soft"),
      grid: { stroke: ink("--line"), width: 1 },
      ticks: { show: false },
      font: `11px ${ink("--font")}`,
    };
    const series = (line) => ({
      stroke: line.colour,
      width: line.isMain ? 2 : 1.5,
      dash: line.dash,
      fill: line.isMain ? `${line.colour}22` : undefined,
      show: this.#isShown(line),
      points: { space: 60 },
    });
    return {
      ...this.#size(),
      legend: { show: false },
      padding: [this.#spec.marks ? 26 : 10, 24, 0, 0],
      cursor: {
        y: false,
        drag: { x: false, y: false },
        points: { size: 7 },
        sync: { key: "sandrift", scales: ["x", null] },
      },
      scales: {
        x: { range: (plot, from, to) => [Math.min(from, to - 30), to] },
        y: { range: (plot, least, most) => [floor, Math.max(leastTop, (most ?? 0) * 1.1)] },
      },
      axes: [
        {
          ...axis,
          grid: { show: false },
          space: 70,
          size: 28,
          gap: 10,
          values: (plot, ticks, index, space, step) => ticks.map((tick) => timeLabel(tick, step)),
        },
        {
          ...axis,
          size: isBinary ? 70 : 58,
          values: (plot, ticks) => ticks.map((tick) => this.#spec.format(tick)),
          ...(isBinary && { incrs: BINARY_STEPS }),
        },
      ],
      series: [{}, ...lines.map((line) => ({ ...series(line), auto: !line.isThreshold }))],
      hooks: { setCursor: [() => this.#drawLegend()], draw: [(plot) => this.#drawMarks(plot)] },
    };
  }

  /** Each mark has a line. Those whose numbers would overlap share a pin. */
  #drawMarks(plot) {
    const { times, marks = [] } = this.#spec;
    const left = ({ at }) => plot.valToPos(Math.min(Date.parse(at) / 1000, times.at(-1)), "x");
    const groups = [];
    for (const mark of marks) {
      const last = groups.at(-1);
      if (last && left(mark) - left(last[0]) < PIN_WIDTH * Math.min(2, last.length)) last.push(mark);
      else groups.push([mark]);
    }
    const place = (mark) => ({ left: `${left(mark)}px` });
    const pin = (group) =>
      make(
        "b",
        { class: "pin", style: place(group[0]), title: group.map(({ at, words }) => `${clock(at)} ${words}`).join("\n") },
        group[0].number,
        group.length > 1 && `–${group.at(-1).number}`,
      );
    fill(this.#marks, groups.map(pin), marks.map((mark) => make("i", { style: place(mark) })));
  }

  /** The point under the cursor, or the last. */
  #index() {
    return Math.min(this.#plot?.cursor.idx ?? Infinity, this.#spec.times.length - 1);
  }

  #timeAt(i) {
    return time(this.#spec.times[i] * 1000);
  }

  #valueAt(line, i) {
    return line.values[i] == null ? "–" : this.#spec.format(line.values[i]);
  }

  #drawLegend() {
    const i = this.#index();
    const entry = (line) =>
      button([swatch(line.colour), line.label, make("b", {}, this.#valueAt(line, i))], () => this.#toggle(line), {
        "aria-pressed": String(this.#isShown(line)),
      });
    fill(this.#parts.legend, small(this.#timeAt(i)), this.#spec.lines.map(entry));
  }

  #toggle({ label }) {
    if (!this.#toggled.delete(label)) this.#toggled.add(label);
    this.#draw();
  }

  #onKey(event) {
    if (!(event.key in CURSOR_STEPS)) return;
    event.preventDefault();
    const { times, lines } = this.#spec;
    const i = Math.max(0, Math.min(times.length - 1, this.#index() + CURSOR_STEPS[event.key]));
    this.#plot.setCursor({ left: this.#plot.valToPos(times[i], "x"), top: 10 });
    fill(
      this.#parts.readout,
      this.#timeAt(i),
      lines.map((line) => `, ${line.label} ${this.#valueAt(line, i)}`),
    );
  }

  #summary() {
    const { lines, format } = this.#spec;
    const words = lines
      .filter((line) => !line.isThreshold)
      .map(({ label, values }) => {
        const known = values.filter((value) => value != null);
        if (!known.length) return `${label} is unknown`;
        return `${label} now ${format(known.at(-1))}, between ${format(Math.min(...known))} and ${format(Math.max(...known))}`;
      });
    return `Since ${this.#timeAt(0)}: ${words.join("; ")}. The arrow keys move the cursor.`;
  }

  #drawTable() {
    const { times, lines } = this.#spec;
    const { details } = this.#parts;
    const step = Math.ceil(times.length / TABLE_ROWS);
    const indexes = [...times.keys()].reverse().filter((_, nth) => nth % step === 0);
    const columns = [
      column("When", (i) => this.#timeAt(i)),
      ...lines.map((line) => numberColumn(line.label, (i) => this.#valueAt(line, i))),
    ];
    fill(details, make("summary", {}, "As a table"), details.open && table(columns, indexes));
  }
}

customElements.define("time-chart", TimeChart);

/** Axes: how values are written, and the least that the axis reaches. */
export const AXES = {
  ratio: { format: ratio, leastTop: 0.2 },
  count: { format: count, leastTop: 10 },
  size: { format: size, leastTop: 1024, isBinary: true },
  rate: { format: rate, leastTop: 1024, isBinary: true },
  latency: { format: micros, leastTop: 100 },
};

/**
 * @param times in seconds since 1970
 * @param lines each with label, colour and values (null is a gap); perhaps dash, isMain, isOff (at first), isThreshold
 * @param axis one of AXES; perhaps with marks, the oldest first, each with at, number and words
 */
export function chart(times, lines, axis) {
  if (times.length < 2) return box("plot empty", "Not enough samples yet.");
  return make("time-chart", { spec: { times, lines, ...axis } });
}
