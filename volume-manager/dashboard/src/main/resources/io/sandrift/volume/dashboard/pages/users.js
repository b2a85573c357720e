// Who may use the admin API.
import { actionButton } from "../actions/dialog.js";
import { createUser, deleteUser, quotaOf, ROLES, rotateToken, setQuota } from "../actions/users.js";
import { read } from "../data/queries.js";
import { route } from "../data/route.js";
import { ssoPanels } from "../parts/sso.js";
import { box } from "../ui/dom.js";
import { buttonColumn, column, pageOf, pager, searchBox, table } from "../ui/table.js";
import { badge, empty, facts, moment, pageHead, panel } from "../ui/widgets.js";

const COLUMNS = [
  column("Name", (user) => user.name, { kind: "name" }),
  column("Role", (user) => badge(user.role, user.role === "admin" ? "info" : "")),
  column("Volumes", (user) => (user.prefix ? `${user.prefix}*` : "all"), { kind: "wide" }),
  column("Quota", (user) => (user.prefix ? quotaOf(user) : "–"), { kind: "wide" }),
  column("Created", (user) => moment(user.created), { kind: "wide" }),
  column("Token since", (user) => moment(user.rotated), { kind: "wide" }),
  column("Expires", (user) => (user.expires ? moment(user.expires) : "never"), { kind: "wide" }),
  column("Made by", (user) => user.madeBy ?? "–", { kind: "wide" }),
  buttonColumn((user) => [
    user.prefix && actionButton(setQuota, user, "quiet"),
    [rotateToken, deleteUser].map((action) => actionButton(action, user.name, "quiet")),
  ]),
];

export function usersPage() {
  const search = route().query.search?.toLowerCase() ?? "";
  const users = read("/v1/users?limit=5000")?.users.filter((user) => user.name.includes(search));
  return [
    pageHead("Users", {
      about: "Each user has a token for the dashboard, the commands and the API.",
      actions: actionButton(createUser, null, "primary"),
    }),
    box(
      "panel",
      box("toolbar", searchBox("Search by name")),
      table(COLUMNS, pageOf(users), {
        key: (user) => user.name,
        none: empty(search ? "No user matches." : "There is no user yet."),
      }),
      pager(users?.length),
    ),
    ssoPanels(),
    panel("Roles", null, facts(ROLES)),
  ];
}
