// The pieces that pages are made of. A tone is good, info, warn or bad.
import { isStuck } from "../data/queries.js";
import { colourOf } from "./colours.js";
import { box, make } from "./dom.js";
import { time } from "./format.js";
import { icon } from "./icons.js";

const STATES_BY_TONE = {
  good: ["alive", "whole", "done", "allow", "published", "move"],
  info: ["running", "master", "intake"],
  warn: [
    "starting",
    "opening",
    "suspect",
    "unconfirmed",
    "silent",
    "draining",
    "drained",
    "aside",
    "nearly-full",
    "rebuilding",
    "degraded",
    "failing-over",
    "paused",
    "going-back",
    "cancelled",
    "refused",
    "at-limit",
  ],
  bad: ["gone", "failed", "full", "damaged", "writes-waiting", "unreachable", "deny", "move-failed"],
};

export const link = (href, ...children) => make("a", { href }, children);
export const soft = (...children) => make("p", { class: "soft" }, children);
export const small = (...children) => make("small", {}, children);
export const onPhone = (...children) => box("narrow", small(children));
export const row = (...children) => box("row", children);
export const button = (label, onclick, more = {}) => make("button", { type: "button", onclick, ...more }, label);
export const loading = (words) =>
  !words && isStuck() ? empty("Not available at the moment.") : box("loading", words ?? "Loading…");
export const empty = (words, ...more) => box("empty", make("p", {}, words), more);
export const badge = (words, tone = "") => make("span", { class: `badge ${tone}` }, words);
export const moment = (instant) => make("time", { datetime: instant, title: instant }, time(instant));
export const swatch = (colour) => make("i", { class: "swatch", style: { background: colour } });
export const disclosure = (summary, ...children) => make("details", {}, make("summary", {}, summary), children);

export function stateBadge(state, prefix = "") {
  const tone = Object.keys(STATES_BY_TONE).find((each) => STATES_BY_TONE[each].includes(state));
  return badge(prefix + (state === "gone" ? "down" : state.replaceAll("-", " ")), tone);
}

export const serverLink = (id) => make("a", { class: "server", href: `#/servers/${id}` }, swatch(colourOf(id)), id);

/** Also for a snapshot, VOLUME:NAME. */
export function volumeLink(name) {
  const [volume, snapshot] = name.split(":");
  return link(snapshot ? `#/volumes/${volume}/snapshots?snapshot=${snapshot}` : `#/volumes/${volume}`, name);
}

/** A server's sentence, with the commands that it quotes set as code. */
export const prose = (text) =>
  text.split(/'(sandrift [^']+)'/).map((part, i) => (i % 2 ? make("code", {}, part) : part));

export function notice(tone, ...children) {
  return box(
    `notice ${tone}`,
    icon(tone),
    box(
      "",
      children.map((child) => (typeof child === "string" ? prose(child) : child)),
    ),
  );
}

export function pageHead(title, { parent, badges, about, actions } = {}) {
  return box(
    "page-head",
    box("", parent && box("parent", parent), row(make("h1", {}, title), badges), about && soft(about)),
    row(actions),
  );
}

export const notFound = (words, way) => [pageHead("Not found"), box("panel", empty(words, way))];

export const notAllowed = ({ title, role }) => [
  pageHead(title),
  box("panel", empty(`This page needs the role ${role}.`)),
];

/** A titled card; `tools` stand beside the title. */
export function panel(title, tools, ...children) {
  return make(
    "section",
    { class: "panel", "data-key": title },
    box("panel-head", make("h2", {}, title), row(tools)),
    children,
  );
}

/** Links to the parts of a page: titles by the last part of their address. */
export function tabs(base, titles, current) {
  const tab = ([name, title]) =>
    make("a", { href: name ? `${base}/${name}` : base, "aria-current": name === current && "page" }, title);
  return make(
    "nav",
    { class: "tabs", "aria-label": "Parts of this page", "data-key": "tabs" },
    Object.entries(titles).map(tab),
  );
}

/** Large figures, each [name, value, note, more]. */
export function figures(...items) {
  const figure = ([name, value, note, more]) =>
    box("panel", make("dt", {}, name), make("dd", {}, make("b", {}, value), more, small(note)));
  return make("dl", { class: "figures" }, items.map(figure));
}

/** Values by name; those that are missing are left out. */
export function facts(values) {
  const known = Object.entries(values).filter(([, value]) => value || value === 0);
  return make(
    "dl",
    { class: "facts" },
    known.map(([name, value]) => [make("dt", {}, name), make("dd", {}, value)]),
  );
}

export function meter(fraction, label, tone = "") {
  const filled = Math.round(Math.min(1, Math.max(0, fraction || 0)) * 100);
  return make(
    "div",
    { class: `meter ${tone}`, role: "meter", "aria-label": label, "aria-valuenow": filled },
    make("i", { style: { width: `${filled}%` } }),
  );
}

/** A meter of something that must not fill up. */
export const gauge = (fraction, label) =>
  meter(fraction, label, fraction >= 0.95 ? "bad" : fraction >= 0.8 ? "warn" : "");

/** Text to paste into a shell. */
export function copyable(text) {
  async function copy({ target }) {
    getSelection().selectAllChildren(target.previousSibling);
    // Browsers have no clipboard API on plain HTTP.
    if (navigator.clipboard) await navigator.clipboard.writeText(text);
    else document.execCommand("copy");
    target.textContent = "Copied";
  }
  return box("copyable", make("pre", {}, text), button("Copy", copy));
}
