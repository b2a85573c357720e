// Pages call `read` while they are drawn. What the last drawing read is fetched and kept fresh; the rest is dropped.
// So the dashboard asks only for what it shows.
import { get } from "./api.js";

/** Figures that drift, such as bytes used, raise no event. */
const USUAL_SECONDS = 10;

/** After an answer, a query rests this many times as long as it took, so that it can't keep a server busy. */
const REST_FACTOR = 3;
const MOST_REST_MILLIS = 10000;

const queries = new Map();
let drawAll = () => {};
let onContact = () => {};
let isDrawPending = false;

export function onRedraw(draw) {
  drawAll = draw;
}

/** The listener hears of each answer to a query, also of one that is an error. */
export function onAnswer(listener) {
  onContact = listener;
}

/** Draws soon, once for any number of calls. */
export function redraw() {
  if (isDrawPending) return;
  isDrawPending = true;
  setTimeout(() => {
    isDrawPending = false;
    for (const query of queries.values()) query.isRead = false;
    drawAll();
    for (const [slot, query] of queries) if (!query.isRead) queries.delete(slot);
  });
}

/**
 * The last answer to a GET; undefined until there is one.
 *
 * @param topics of the event stream that make it stale
 * @param seconds after which it is stale anyway
 * @param slot paths of one slot replace each other, and the old answer stays in view until the new one is there
 * @param explainsMissing the page itself says which servers the answer lacks
 */
export function read(path, topics = [], { seconds = USUAL_SECONDS, slot = path, explainsMissing = false } = {}) {
  let query = queries.get(slot);
  if (query?.path !== path) {
    query = { path, value: query?.value };
    queries.set(slot, query);
    ask(query);
  }
  return Object.assign(query, { topics, seconds, explainsMissing, isRead: true }).value;
}

async function ask(query) {
  const turn = Symbol();
  const began = performance.now();
  Object.assign(query, { turn, isStale: false });
  const result = await get(query.path).then(
    (value) => ({ value, error: null }),
    (error) => ({ value: error.status >= 400 && error.status <= 422 ? undefined : query.value, error }),
  );
  if (query.turn !== turn) return;
  const answeredAt = performance.now();
  const restMillis = Math.min(MOST_REST_MILLIS, REST_FACTOR * (answeredAt - began));
  Object.assign(query, result, { turn: null, answeredAt, restMillis });
  if (result.error?.status !== 0) onContact();
  redraw();
}

/** Asks again for what is old, or depends on a topic that has changed. */
export function refreshDue(changedTopics = []) {
  for (const query of queries.values()) {
    query.isStale ||= query.topics.some((topic) => changedTopics.includes(topic));
    const age = performance.now() - query.answeredAt;
    const seconds = query.error ? Math.min(query.seconds, USUAL_SECONDS) : query.seconds;
    if (!query.turn && age >= query.restMillis && (query.isStale || age >= seconds * 1000)) ask(query);
  }
}

export const refreshAll = () => queries.forEach(ask);

/** Set while the last request failed; `read` may then still return an old answer. */
export const errorOf = (slot) => queries.get(slot)?.error;

export const isNotFound = (slot) => errorOf(slot)?.status === 404;

/** Whether what has no answer has failed, so that there is nothing to wait for. */
export function isStuck() {
  const lacking = [...queries.values()].filter((query) => query.isRead && query.value === undefined);
  return lacking.length > 0 && lacking.every((query) => query.error);
}

/** Why what is shown may be old or incomplete. A page says itself what is not found. */
export function troubles() {
  const shown = [...queries.values()].filter((query) => query.isRead);
  const errors = shown.filter(({ error }) => error && error.status !== 404).map(({ error }) => error.message);
  const missing = shown
    .filter(({ explainsMissing }) => !explainsMissing)
    .flatMap(({ value }) => (Array.isArray(value?.missing) ? value.missing : []));
  return { errors: [...new Set(errors)], silent: [...new Set(missing.map((each) => each.server))].sort() };
}
