// The entry point: picks the page for the address, and draws it whenever something has changed.
import { drawOutcome } from "./actions/dialog.js";
import { awaitsRecovery } from "./data/cluster.js";
import { connect, connection, hasRole } from "./data/connection.js";
import { onRedraw, redraw } from "./data/queries.js";
import { route } from "./data/route.js";
import { finishSignIn } from "./data/sso.js";
import { alertsPage } from "./pages/alerts.js";
import { backupsPage, backupTargetPage } from "./pages/backups.js";
import { classesPage } from "./pages/classes.js";
import { historyPage } from "./pages/history.js";
import { loadPage } from "./pages/load.js";
import { manualPage } from "./pages/manual.js";
import { mirrorPage } from "./pages/mirror.js";
import { mirrorsPage } from "./pages/mirrors.js";
import { overviewPage } from "./pages/overview.js";
import { recoveryPage } from "./pages/recovery.js";
import { repartitionPage } from "./pages/repartition.js";
import { serverPage, serversPage } from "./pages/servers.js";
import { sessionPage, sessionsPage } from "./pages/sessions.js";
import { prefixPage, signInPage } from "./pages/sign-in.js";
import { trashPage } from "./pages/trash.js";
import { trendsPage } from "./pages/trends.js";
import { usersPage } from "./pages/users.js";
import { volumePage } from "./pages/volume/page.js";
import { volumesPage } from "./pages/volumes.js";
import { sidebar, thisSite, troubleNotices } from "./parts/shell.js";
import { at, fill, make } from "./ui/dom.js";
import { link, loading, notAllowed, notFound } from "./ui/widgets.js";

/** By the first part of the address: the section's page, the page of one thing in it, and the role they need. */
const SECTIONS = new Map([
  ["", { title: "Overview", page: overviewPage }],
  ["volumes", { title: "Volumes", page: volumesPage, one: volumePage }],
  ["trash", { title: "Trash", page: trashPage }],
  ["backups", { title: "Backups", page: backupsPage, one: backupTargetPage }],
  ["mirrors", { title: "Mirrors", page: mirrorsPage, one: mirrorPage }],
  ["sessions", { title: "Sessions", page: sessionsPage, one: sessionPage }],
  ["servers", { title: "Servers", page: serversPage, one: serverPage }],
  ["load", { title: "Load", page: loadPage }],
  ["trends", { title: "Trends", page: trendsPage }],
  ["classes", { title: "Service classes", page: classesPage }],
  ["repartition", { title: "Repartition", page: repartitionPage }],
  ["alerts", { title: "Alerts", page: alertsPage }],
  ["history", { title: "History", page: historyPage, one: historyPage }],
  ["users", { title: "Users", page: usersPage, role: "admin" }],
  ["manual", { title: "Manual" }],
]);

/** Names from the address go into API paths and commands, so nothing else is taken. */
const NAME = /^\w[\w.-]*$/;

function content() {
  const [first = "", name, tab] = route().parts;
  // A link in a mail must work without a token, and during a recovery.
  if (first === "manual") return manualPage(name, tab);
  if (connection.needsToken) return signInPage();
  if (!connection.me) return loading();
  if (connection.me.prefix) return prefixPage(connection.me);
  const section = SECTIONS.get(first);
  if (section && !hasRole(section.role)) return notAllowed(section);
  if (awaitsRecovery()) return recoveryPage();
  if (section && !name) return section.page();
  if (section?.one && NAME.test(name)) return section.one(name, tab);
  return notFound("There is no such page.", link("#/", "Go to the overview"));
}

let shownPath = null;

onRedraw(() => {
  const path = route().parts.join("/");
  // Before the page, whose own reading of the mirrors is more frequent.
  const site = thisSite();
  fill(at("sidebar"), sidebar(SECTIONS));
  fill(at("page"), make("div", { class: "stack", "data-key": `/${path}` }, content()));
  drawOutcome();
  fill(at("troubles"), troubleNotices());
  document.body.classList.toggle("stale", connection.silentSince !== null);
  document.title = [site, document.querySelector("h1")?.textContent, "Sandrift"].filter(Boolean).join(" · ");
  if (shownPath !== null && shownPath !== path) {
    scrollTo(0, 0);
    (document.querySelector(".tabs [aria-current]") ?? at("main")).focus({ preventScroll: true });
  }
  shownPath = path;
});

addEventListener("hashchange", redraw);

addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.target.closest("input, select, dialog") || !at("search")) return;
  event.preventDefault();
  at("search").focus();
});

redraw();
finishSignIn().then(connect);
