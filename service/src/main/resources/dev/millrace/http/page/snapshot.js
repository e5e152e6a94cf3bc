// The progress of all snapshots of a pipeline together.
import { $, setText } from "./dom.js";
import { count, counted, duration } from "./format.js";

/** Null if no snapshot is incomplete. `rates` remembers the earlier counts. */
export const snapshotOf = (p, rates) => {
  const { progress } = p.copy;
  if (!progress) return null;
  const { copied, remaining, paused } = progress, speed = paused || p.state !== "running" ? 0 : rates.of("copied", copied);
  // The total is an estimate, so only the end of the snapshot shows that nothing remains.
  const percent = remaining === null ? null : Math.min(99, Math.floor(100 * copied / (copied + remaining || 1)));
  const name = p.scan_pause_seconds ? "scan" : "snapshot";
  return {
    ...progress, speed, percent,
    title: paused ? name + " paused" : percent === null ? name : `${name} ${percent}%`,
    timeLeft: speed >= 1 && remaining ? duration(Math.ceil(remaining / speed)) + " left" : "",
  };
};

export const showSnapshot = (node, snapshot) => {
  node.hidden = !snapshot;
  if (!snapshot) return;
  const { title, percent, copied, remaining, collections, complete, timeLeft } = snapshot;
  setText($("h3", node), title);
  setText($("p", node), [
    remaining ? `${count(copied)} of about ${counted(copied + remaining, "document")}` : counted(copied, "document"),
    collections > 1 && `${count(complete)} of ${count(collections)} collections complete`,
    timeLeft].filter(Boolean).join(", "));
  Object.assign($("progress", node), { hidden: percent === null, value: percent ?? 0 });
};

export const snapshotWarning = what =>
  "When a collection is complete, rows whose documents no longer exist are DELETED from the target, except those that an archive keeps."
  + ` Millrace reads all documents of ${what} again, which loads MongoDB and the target.`;
