// The admin API from the page: requests with the token, and the stream of events.

const TOKEN = "sandrift.token";

/** The stream has an event every second, so this much silence means that it hangs. */
const SILENCE_MILLIS = 8000;

/** Longer than the slowest request, the move of a session. */
const ANSWER_MILLIS = 65000;

/** An answer that is an error; its message says what to do. */
class ApiError extends Error {
  constructor(status, message, type) {
    super(message);
    Object.assign(this, { status, type });
  }
}

export const hasToken = () => sessionStorage.getItem(TOKEN) !== null;

/** Keeps the token for this tab; null forgets it. */
export function setToken(token) {
  if (token) sessionStorage.setItem(TOKEN, token);
  else sessionStorage.removeItem(TOKEN);
}

function headers(more) {
  const token = sessionStorage.getItem(TOKEN);
  return token ? { ...more, Authorization: `Bearer ${token}` } : more;
}

async function failure(answer) {
  const problem = await answer.json().catch(() => null);
  const message = problem?.detail || problem?.title || `${answer.status} ${answer.statusText}`;
  return new ApiError(answer.status, message, problem?.type);
}

async function accepted(path, options, ifSilent) {
  const answer = await fetch(path, { ...options, signal: AbortSignal.timeout(ANSWER_MILLIS) }).catch(() => {
    throw new ApiError(0, ifSilent);
  });
  if (!answer.ok) throw await failure(answer);
  return answer;
}

async function request(path, options, ifSilent) {
  const text = await (await accepted(path, options, ifSilent)).text();
  return text ? JSON.parse(text) : {};
}

export const get = (path) =>
  request(path, { headers: headers({ Accept: "application/json" }) }, "This server doesn't answer.");

/** A file, with the name that the server gives it. */
export async function download(path) {
  const answer = await accepted(path, { headers: headers({}) }, "This server doesn't answer.");
  return { name: answer.headers.get("Content-Disposition").split('"')[1], blob: await answer.blob() };
}

export function send(method, path, body = {}) {
  const key = crypto.getRandomValues(new Uint32Array(4)).join("-");
  const more = { "Content-Type": "application/json", Accept: "application/json", "Idempotency-Key": key };
  return request(
    path,
    { method, headers: headers(more), body: JSON.stringify(body) },
    "This server doesn't answer. Check whether the change was made before you repeat it.",
  );
}

/** A path with the parameters that have a value. */
export function withQuery(path, parameters) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)).toString();
  return query ? `${path}?${query}` : path;
}

/** Reads the stream until it ends, falls silent or `stop` is aborted. EventSource can't send a token. */
export async function listen(path, stop, onEvent) {
  let watch = setTimeout(() => stop.abort(), SILENCE_MILLIS);
  try {
    const answer = await fetch(path, { headers: headers({ Accept: "text/event-stream" }), signal: stop.signal });
    if (!answer.ok) throw await failure(answer);
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (;;) {
      const { value, done } = await reader.read();
      if (done) return;
      clearTimeout(watch);
      watch = setTimeout(() => stop.abort(), SILENCE_MILLIS);
      const blocks = (rest + value).split("\n\n");
      rest = blocks.pop();
      for (const block of blocks) parse(block, onEvent);
    }
  } finally {
    clearTimeout(watch);
  }
}

function parse(block, onEvent) {
  let name = "message";
  let data = "";
  for (const line of block.split("\n")) {
    if (line.startsWith("event:")) name = line.slice(6).trim();
    else if (line.startsWith("data:")) data += line.slice(5).trim();
  }
  if (data) onEvent(name, JSON.parse(data));
}
