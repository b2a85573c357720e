// Who is served where, who has just moved, and what that gained.
import { read } from "../data/queries.js";
import { make } from "../ui/dom.js";
import { flying } from "../ui/flying.js";
import { count, many, rate, shortName, sum, time } from "../ui/format.js";
import { pressureWords } from "../ui/pressure.js";
import { badge, gauge, link, loading, panel, row, serverLink, small, stateBadge } from "../ui/widgets.js";
import { readLastMoves } from "./moves.js";
import { noSessions } from "./sessions.js";

const MOST_MARKS = 120;

function mark({ id, client, volume, server, movingTo }, move) {
  const hasMoved = move?.to === server;
  return make(
    "a",
    {
      class: movingTo ? "chip moving" : hasMoved ? "chip moved" : "chip",
      href: `#/sessions/${id}`,
      title: `${client} on ${volume}${hasMoved ? `, moved here from ${move.from}` : ""}`,
      "data-key": id,
      "data-place": server,
    },
    hasMoved && !movingTo && "→ ",
    shortName(client),
    movingTo && ` → ${movingTo}`,
  );
}

function gainSentence(moves, showsGain) {
  const measured = moves.filter(({ before, after }) => before > 0 && after != null);
  const [before, after] = ["before", "after"].map((when) => sum(measured, (move) => move[when]));
  const who = measured.length < moves.length ? `${count(measured.length)} of them` : moves.length > 1 ? "They" : "It";
  return make(
    "p",
    { id: "gain" },
    make("b", {}, `${many(moves.length, "session")} moved`),
    ` at ${time(moves[0].at)}.`,
    showsGain && before > 0 && [
      ` ${who} then got `,
      make("b", {}, `${(after / before).toFixed(1)} times as much`),
      `: ${rate(after)} instead of ${rate(before)}.`,
    ],
  );
}

export function lanesPanel(servers, { showsGain = true } = {}) {
  // A session that has just moved is among the newest.
  const list = read(`/v1/sessions?sort=-since&limit=${MOST_MARKS}`, ["sessions"]);
  const moves = readLastMoves();
  function lane({ id, state, load }) {
    const here = list.sessions
      .filter((session) => session.server === id)
      .sort((a, b) => a.client.localeCompare(b.client));
    return make(
      "div",
      { class: "lane", "data-key": id },
      row(serverLink(id), state !== "alive" && stateBadge(state), load && small(many(list.total > MOST_MARKS ? load.sessions : here.length, "session"))),
      load && [gauge(load.pressure, "Pressure"), small(pressureWords(load))],
      load?.impairment && row(badge("impaired", "warn"), small(load.impairment.summary)),
      row(here.map((session) => mark(session, moves.find((move) => move.session === session.id)))),
    );
  }
  return panel(
    "Who is served where",
    list?.total > MOST_MARKS && [small(`The newest ${MOST_MARKS}`), link("#/sessions", `All ${count(list.total)}`)],
    moves.length > 0 && gainSentence(moves, showsGain),
    !list ? loading() : list.total ? flying("lanes", servers.map(lane)) : noSessions(),
  );
}
