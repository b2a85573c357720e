// Numbers, sizes and times as text.

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
const DECIMAL_UNITS = ["B", "kB", "MB", "GB", "TB", "PB"];

export function size(bytes) {
  if (bytes == null) return "–";
  let unit = 0;
  while (Math.abs(bytes) >= 1024 ** (unit + 1) && unit < UNITS.length - 1) unit++;
  const value = bytes / 1024 ** unit;
  return `${Number(value.toFixed(unit === 0 || value >= 100 ? 0 : value >= 10 ? 1 : 2))} ${UNITS[unit]}`;
}

/** The smallest whole number that a binary or decimal unit makes of it. */
function wholeUnits(bytes) {
  const [binary, decimal] = [1024, 1000].map((base) => UNITS.findLastIndex((_, power) => bytes % base ** power === 0));
  return bytes / 1000 ** decimal < bytes / 1024 ** binary
    ? [bytes / 1000 ** decimal, DECIMAL_UNITS[decimal]]
    : [bytes / 1024 ** binary, UNITS[binary]];
}

/** Without rounding, as commands take it: 1536MiB, 200MB. */
export const exactSize = (bytes) => wholeUnits(bytes).join("");

/** A rate that somebody has set, in the unit that they will have typed. */
export function setRate(bytes) {
  const [amount, unit] = wholeUnits(bytes);
  return amount < 10000 ? `${amount} ${unit}/s` : rate(bytes);
}

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });

export const count = (value) => WHOLE.format(value);
export const rate = (bytes) => `${size(bytes)}/s`;
export const ratio = (value) => value.toFixed(2);
export const percent = (fraction) => `${count(fraction * 100)} %`;
export const micros = (value) =>
  value >= 1000 ? `${Number((value / 1000).toFixed(1))} ms` : `${Math.round(value)} µs`;
export const many = (n, one, more = `${one}s`) => `${count(n)} ${n === 1 ? one : more}`;

const MAX_LISTED = 5;

/** The first few names, and how many follow. */
export const listed = (names) =>
  names.length > MAX_LISTED ? `${names.slice(0, MAX_LISTED).join(", ")} and ${count(names.length - MAX_LISTED)} more` : names.join(", ");

export const sum = (items, value) => items.reduce((total, item) => total + (value(item) ?? 0), 0);

const DAY = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });

export const day = (instant) => DAY.format(new Date(instant));
export const clock = (instant) => new Date(instant).toTimeString().slice(0, 8);

/** In the browser's time zone; today's date and this year are left out. */
export function time(instant) {
  const [then, now] = [new Date(instant), new Date()];
  if (then.toDateString() === now.toDateString()) return clock(then);
  return `${day(then)}${then.getFullYear() === now.getFullYear() ? "" : ` ${then.getFullYear()}`}, ${clock(then)}`;
}

export function duration(seconds) {
  if (seconds < 90) return `${Math.round(seconds)} s`;
  if (seconds < 5400) return `${Math.round(seconds / 60)} min`;
  return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${count(seconds / 86400)} days`;
}

export const ago = (instant) => `${duration(Math.max(0, Date.now() - new Date(instant)) / 1000)} ago`;

/** An initiator's name without its date and domain. */
export const shortName = (client) => client.replace(/^iqn\.[^:]*:/, "");
