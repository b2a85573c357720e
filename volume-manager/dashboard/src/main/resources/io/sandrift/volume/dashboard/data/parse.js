// Typed values are read by the server, so that they mean the same here as on the command line.
import { get, withQuery } from "./api.js";

const parse = (kind, text) => get(withQuery(`/v1/parse/${kind}`, { text }));

export const parseSize = async (text) => (await parse("size", text)).value;
export const parseRate = async (text) => (await parse("rate", text)).value;
export const parseCount = async (text) => (await parse("count", text)).value;
export const parseSeconds = async (text) => (await parse("duration", text)).value;

/** Takes 20GiB, or +5GiB. */
export async function parseNewSize(text, presentBytes) {
  const { value, added } = await parse("new-size", text);
  return added ? presentBytes + value : value;
}

/** With the fields that a schedule has. */
export async function parseInterval(text) {
  const { name, value } = await parse("interval", text);
  return { every: name, everySeconds: value };
}
