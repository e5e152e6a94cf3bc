// How the page shows the verdict and the state of a pipeline, which the instance decides.

/** The worst comes first. */
const VERDICTS = [
  { name: "needs_you", label: "needs you", plural: "need you", predicate: "needs you", tone: "bad" },
  { name: "behind", label: "behind", plural: "behind", predicate: "is behind", tone: "warn" },
  { name: "well", label: "well", tone: "good" }];

/** The worst comes first. */
export const STATES = ["failed", "retrying", "starting", "waiting", "running", "stopped on request", "ended"];

/** Undefined on a follower, which cannot tell. */
export const verdictOf = p => VERDICTS.find(it => it.name === p.health?.verdict);

/** The API calls a failed pipeline "stopped", and one that is stopped on request "ended". */
export const stateOf = p => p.stop ? "stopped on request" : p.state === "stopped" ? "failed" : p.state;

const rank = p => VERDICTS.indexOf(verdictOf(p)) * STATES.length + STATES.indexOf(stateOf(p));

/** Sorts the worst pipeline first. */
export const byUrgency = (a, b) => rank(a) - rank(b);

const ACTIVITIES = {
  reading: "reading from MongoDB", looking_up: "looking up documents", converting: "converting", writing: "waiting for the target", idle: "idle" };

/** Whole percents that add up to 100: all are rounded down, and those that lose the most get the rest. */
const inPercent = shares => {
  const sum = Object.values(shares).reduce((a, b) => a + b, 0);
  if (!sum) return [];
  const all = Object.entries(shares).map(([name, share]) => ({ name, percent: Math.floor(100 * share / sum), lost: 100 * share / sum % 1 }));
  const rest = all.reduce((left, it) => left - it.percent, 100);
  all.toSorted((a, b) => b.lost - a.lost).slice(0, rest).forEach(it => it.percent++);
  return all.filter(it => it.percent).toSorted((a, b) => b.percent - a.percent);
};

/** Where the pipeline has spent its recent time, the largest share first. */
export const timeText = ({ time }) => {
  const shares = inPercent(time?.shares ?? {}).map(({ name, percent }) => `${percent}% ${ACTIVITIES[name] ?? name}`);
  return shares.length ? `Recent time: ${shares.join(", ")}.${time.slowest_table ? ` Slowest table: ${time.slowest_table}.` : ""}` : "";
};
