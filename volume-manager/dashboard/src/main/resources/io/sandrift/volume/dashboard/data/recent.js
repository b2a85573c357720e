// Remembers a page's last answers, for figures of which the servers keep no history.
const MAX_ANSWERS = 300;
/** After a longer break, the page was closed or hidden, and the earlier answers are dropped. */
const MAX_BREAK_SECONDS = 30;

/**
 * @template T
 * @typedef {{ at: number, answer: T }} Timed An answer, and when it was first seen, in seconds since 1970.
 */

/** @type {Map<string, Timed<any>[]>} */
const answersByKind = new Map();

/**
 * Notes the answer if it is new, and returns the recent answers of its kind, the oldest first.
 *
 * @template T
 * @param {string} kind
 * @param {T} answer
 * @returns {Timed<T>[]}
 */
export function recentAnswers(kind, answer) {
  const known = answersByKind.get(kind) ?? [];
  const [last, at] = [known.at(-1), Date.now() / 1000];
  if (last?.answer === answer) return known;
  const kept = last && at - last.at <= MAX_BREAK_SECONDS ? known.slice(1 - MAX_ANSWERS) : [];
  const all = [...kept, { at, answer }];
  answersByKind.set(kind, all);
  return all;
}

/**
 * By how much a counter has grown each second lately; undefined until two answers have it.
 *
 * @template T
 * @param {string} kind
 * @param {T} answer
 * @param {(answer: T) => number | undefined} counterOf
 * @returns {number | undefined}
 */
export function rateOf(kind, answer, counterOf) {
  const answers = recentAnswers(kind, answer);
  const { at } = answers[answers.length - 1];
  const earlier = answers.filter((each) => at - each.at >= 1).at(-1);
  const [before, now] = [earlier && counterOf(earlier.answer), counterOf(answer)];
  if (!earlier || before === undefined || now === undefined || now < before) return undefined;
  return (now - before) / (at - earlier.at);
}
