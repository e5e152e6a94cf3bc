// The trouble that shows wherever the reader has scrolled: at the top edge of the window, and in the browser's tab.
import { $, setMessage, setText, setTone } from "./dom.js";
import { clock, count } from "./format.js";
import { byUrgency, verdictOf } from "./health.js";

const COLOURS = { bad: "c4192a", warn: "d29922", good: "1a7f37", quiet: "8792a0" };

const showInTab = (tone, news) => {
  const icon = `data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'><circle cx='8' cy='8' r='7' fill='%23${COLOURS[tone]}'/></svg>`;
  const link = $("link[rel=icon]");
  if (link.getAttribute("href") !== icon) link.setAttribute("href", icon);
  document.title = (news ? news + " – " : "") + "Millrace";
};

/** A pipeline that is behind because the user has stopped it, or because it takes a snapshot, has no outage. */
const isInTrouble = p => verdictOf(p)?.name === "needs_you"
  || verdictOf(p)?.name === "behind" && p.state !== "ended" && !(p.state === "running" && p.copy.progress && !p.target_silent);

const showAlert = (selector, text) => {
  $(selector).hidden = !text;
  setText($(selector), text);
};

const showWorst = pipelines => {
  const node = $("#worst");
  const [p, ...others] = pipelines.filter(isInTrouble).toSorted((a, b) => byUrgency(a, b) || b.lag_seconds - a.lag_seconds);
  node.hidden = !p;
  if (!p) return;
  const verdict = verdictOf(p);
  node.value = p.name;
  setMessage($("span", node), `${p.name} ${verdict.predicate}${others.length ? ` (and ${count(others.length)} more)` : ""}: ${p.health.reason}`);
  setTone(node, verdict.tone);
};

const outageOf = (servers, cluster) => {
  const down = Object.keys(servers).filter(name => servers[name] !== "UP");
  return [
    down.length && `${down.join(" and ")} ${down.length === 1 ? "does" : "do"} not answer`,
    cluster.members.length && !cluster.leader && "the cluster has no leader"].filter(Boolean).join(", and ");
};

export const showAlerts = (pipelines, servers, cluster) => {
  const outage = outageOf(servers, cluster);
  showAlert("#silence", "");
  showAlert("#outage", outage);
  showWorst(pipelines);
  const worst = pipelines.toSorted(byUrgency).map(verdictOf).find(Boolean), n = pipelines.filter(p => verdictOf(p) === worst).length;
  if (outage) showInTab("bad", outage);
  else if (!worst) showInTab("quiet", "");
  else showInTab(worst.tone, worst.name === "well" ? "" : `${n} ${n === 1 ? worst.label : worst.plural}`);
};

/** Replaces the other alerts, which may no longer be true. */
export const showSilence = answeredAt => {
  showAlert("#silence", "This instance does not respond. "
    + (answeredAt ? `The figures are from ${clock(answeredAt)}.` : "The page keeps trying."));
  showAlert("#outage", "");
  showWorst([]);
  showInTab("bad", "No answer");
};
