// How the page shows the verdict of a pipeline, which the instance decides.

/** The worst comes first. `colour` is that of the tab's icon. */
export const VERDICTS = [
  { name: "needs_you", label: "needs you", plural: "need you", tone: "bad", colour: "c4192a" },
  { name: "behind", label: "behind", plural: "behind", tone: "warn", colour: "d29922" },
  { name: "well", label: "well", plural: "well", tone: "good", colour: "1a7f37" }];

/** Undefined on a follower, which cannot tell. */
export const verdictOf = p => VERDICTS.find(it => it.name === p.health?.verdict);

/** The API calls a failed pipeline "stopped", and one that is stopped on request "ended". */
export const stateOf = p => p.stop ? "stopped on request" : p.state === "stopped" ? "failed" : p.state;

const ACTIVITIES = {
  reading: "reading from MongoDB", looking_up: "looking up documents", converting: "converting", writing: "waiting for the target", idle: "idle" };

/** Where the pipeline has spent its recent time, the largest share first. */
export const timeText = ({ time }) => !time ? "" : "Recent time: " + Object.entries(time.shares)
  .filter(([, share]) => share >= .005).toSorted(([, a], [, b]) => b - a)
  .map(([name, share]) => `${Math.round(100 * share)}% ${ACTIVITIES[name] ?? name}`).join(", ")
  + (time.slowest_table ? `. Slowest table: ${time.slowest_table}.` : ".");
