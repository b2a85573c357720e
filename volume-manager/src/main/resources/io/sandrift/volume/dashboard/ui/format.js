// Numbers, sizes and times as text.

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

export function size(bytes) {
  if (bytes == null) return "–";
  let unit = 0;
  while (Math.abs(bytes) >= 1024 ** (unit + 1) && unit < UNITS.length - 1) unit++;
  const value = bytes / 1024 ** unit;
  return `${Number(value.toFixed(unit === 0 || value >= 100 ? 0 : value >= 10 ? 1 : 2))} ${UNITS[unit]}`;
}

/** Without rounding, as commands take it: 1536MiB. */
export function exactSize(bytes) {
  const unit = UNITS.findLastIndex((_, power) => bytes % 1024 ** power === 0);
  return `${bytes / 1024 ** unit}${UNITS[unit]}`;
}

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });

export const count = (value) => WHOLE.format(value);
export const rate = (bytes) => `${size(bytes)}/s`;
export const ratio = (value) => value.toFixed(2);
export const percent = (fraction) => `${count(fraction * 100)} %`;
export const micros = (value) =>
  value >= 1000 ? `${Number((value / 1000).toFixed(1))} ms` : `${Math.round(value)} µs`;
export const many = (n, one, more = `${one}s`) => `${count(n)} ${n === 1 ? one : more}`;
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
