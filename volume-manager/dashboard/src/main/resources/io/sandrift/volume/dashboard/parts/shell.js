// What surrounds every page: the navigation, and notices that what is shown may be old.
import { hasToken, setToken } from "../data/api.js";
import { awaitsRecovery, readAlerts, readCluster } from "../data/cluster.js";
import { connect, connection, hasRole } from "../data/connection.js";
import { readMirrorsRarely, siteName } from "../data/mirrors.js";
import { redraw, troubles } from "../data/queries.js";
import { route } from "../data/route.js";
import { endOwnSignIn } from "../data/sso.js";
import { theme, toggleTheme } from "../ui/colours.js";
import { at, box, make } from "../ui/dom.js";
import { count, time } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { button, link, notice, row, small } from "../ui/widgets.js";
import { healthOf } from "./health.js";
import { mirrorWarnings } from "./mirror-health.js";

let isMenuOpen = false;

function setMenu(isOpen) {
  isMenuOpen = isOpen;
  redraw();
}

async function signOut() {
  await endOwnSignIn(connection.me.name);
  setToken(null);
  location.reload();
}

function connectionBadge() {
  const hasNoStream = connection.needsToken || (connection.me && (connection.me.prefix || awaitsRecovery()));
  const [words, tone] = connection.isLive
    ? ["live", "good"]
    : connection.silentSince
      ? ["reconnecting", "bad"]
      : ["connecting", ""];
  return make("span", { id: "live", class: `badge ${tone}`, hidden: Boolean(hasNoStream) }, words);
}

/** Nothing until the user may see the cluster, and it is running. */
function mirrorList() {
  const { me } = connection;
  return me && !me.prefix && readCluster() && !awaitsRecovery() ? readMirrorsRarely() : undefined;
}

/** This site's name, so that two sites' pages can't be confused; empty unless it is paired. */
export const thisSite = () => siteName(mirrorList()?.pairs ?? []);

export function sidebar(sections) {
  const { me } = connection;
  const cluster = me && !me.prefix && readCluster();
  const health = cluster && healthOf(cluster, mirrorWarnings(mirrorList()?.mirrors ?? []));
  const site = thisSite();
  const alerts = (cluster && !awaitsRecovery() && readAlerts()?.length) || null;
  const counts = cluster && { volumes: cluster.volumeTotal, servers: cluster.servers.length, alerts };
  const entry = ([name, { title }]) =>
    make(
      "a",
      { href: `#/${name}`, "aria-current": name === (route().parts[0] ?? "") && "page", onclick: () => setMenu(false) },
      icon(name || "overview"),
      title,
      counts?.[name] != null && small(count(counts[name])),
      !name &&
        health &&
        health.tone !== "good" &&
        make("span", { class: `sign ${health.tone}`, role: "img", "aria-label": health.title }, icon(health.tone)),
    );
  return [
    button("Skip to the content", () => at("main").focus(), { class: "skip" }),
    box(
      "brand",
      link("#/", make("img", { src: "icon.svg", alt: "", width: 26, height: 26 }), "Sandrift"),
      connectionBadge(),
      site && make("b", { id: "site", title: "This site" }, make("span", { class: "unseen" }, "Site "), site),
      button(icon("menu"), () => setMenu(!isMenuOpen), {
        id: "menu",
        "aria-label": "Menu",
        "aria-expanded": String(isMenuOpen),
      }),
    ),
    box(
      isMenuOpen ? "menu open" : "menu",
      make("nav", { "aria-label": "Pages" }, [...sections].filter(([, { role }]) => !role || hasRole(role)).map(entry)),
      box(
        "account",
        me && make("p", { id: "who" }, `${me.name} (${me.role})`),
        cluster && small(`at ${cluster.answeredBy}`),
        row(
          button(theme() === "dark" ? "Light theme" : "Dark theme", toggleTheme),
          me && hasToken() && button("Sign out", signOut),
        ),
      ),
    ),
  ];
}

function queryNotices() {
  const { errors, silent } = troubles();
  return [
    errors.map((reason) => notice("warn", `Not up to date: ${reason}`)),
    silent.length > 0 && notice("warn", `This page may be incomplete: no answer from ${silent.join(", ")}.`),
  ];
}

export function troubleNotices() {
  if (!connection.silentSince) return queryNotices();
  const cluster = readCluster();
  const others = (cluster?.servers ?? []).filter((server) => server.admin && server.id !== cluster.answeredBy);
  return notice(
    "bad",
    make("b", {}, "This server doesn't answer."),
    ` What you see is from before ${time(connection.silentSince)}.`,
    row(
      button("Try now", connect),
      others.map(({ id, admin }) => link(`${location.protocol}//${admin}/${location.hash}`, `Open at ${id}`)),
    ),
  );
}
