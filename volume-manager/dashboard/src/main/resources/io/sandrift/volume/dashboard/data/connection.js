// Who is signed in, and the event stream: the load each second, and news of changes.
import { get, listen } from "./api.js";
import { takeLoad } from "./load.js";
import { onAnswer, redraw, refreshAll, refreshDue } from "./queries.js";

const MOST_PAUSE_SECONDS = 15;
const POLL_SECONDS = 3;
const ROLES = ["viewer", "operator", "admin"];

export const connection = { me: null, needsToken: false, isLive: false, silentSince: null };

/** Without a role, whether the user is signed in. Actions, fields, sections and tabs name theirs as `role`. */
export const hasRole = (role = "viewer") => ROLES.indexOf(connection.me?.role) >= ROLES.indexOf(role);

let stream = null;
let isUnreachable = false;
let retry = 0;
let pauseSeconds = 1;
let stamps = {};

function onEvent(name, data) {
  if (!connection.isLive) {
    Object.assign(connection, { isLive: true, silentSince: null });
    pauseSeconds = 1;
    redraw();
  }
  if (name === "changes") {
    refreshDue(Object.keys(data).filter((topic) => data[topic] !== stamps[topic]));
    stamps = data;
  } else if (name === "load") {
    takeLoad(data);
    refreshDue();
  }
}

/** Opens the stream anew. A hidden tab has none, and so asks for nothing. */
export async function connect() {
  clearTimeout(retry);
  stream?.abort();
  const mine = (stream = new AbortController());
  if (document.hidden) return;
  try {
    Object.assign(connection, { me: await get("/v1/whoami"), needsToken: false });
    noteContact();
    if (connection.me.prefix) return redraw();
    stamps = {};
    refreshAll();
    redraw();
    await listen("/v1/events?changes=true", mine, onEvent);
  } catch (error) {
    // A server that waits for a recovery answers, but has no events.
    if (stream === mine && error.type?.endsWith("catalog-outdated")) return pollSoon();
    if (stream === mine && error.status === 0) isUnreachable = true;
    if (stream === mine && error.status === 401) Object.assign(connection, { me: null, needsToken: true });
  }
  if (stream === mine) onLoss();
}

function noteContact() {
  if (isUnreachable) connection.silentSince = null;
  isUnreachable = false;
}

// A page may reach the server long before the next attempt to connect is due.
onAnswer(() => {
  if (!isUnreachable) return;
  noteContact();
  connect();
});

function pollSoon() {
  Object.assign(connection, { isLive: false, silentSince: null });
  retry = setTimeout(connect, POLL_SECONDS * 1000);
  redraw();
}

function onLoss() {
  connection.isLive = false;
  connection.silentSince = connection.needsToken ? null : (connection.silentSince ?? new Date());
  if (!connection.needsToken) retry = setTimeout(connect, pauseSeconds * 1000);
  pauseSeconds = Math.min(MOST_PAUSE_SECONDS, pauseSeconds * 2);
  redraw();
}

document.addEventListener("visibilitychange", connect);
