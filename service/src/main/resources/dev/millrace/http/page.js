// The web page: reads the HTTP API every second. Its parts are the modules in the folder `page`.
import { get, Poll } from "./page/api.js";
import { showCluster } from "./page/cluster.js";
import { $, make, setChildren, setMessage, setText, setTone } from "./page/dom.js";
import { ago, clock, count, counted } from "./page/format.js";
import { stateOf, verdictOf, VERDICTS } from "./page/health.js";
import { Pipeline } from "./page/pipeline.js";
import { askForToken, knownToken } from "./page/token.js";

/** More pipelines than this begin as a list, one line each. */
const MOST_OPEN = 2;

const STATES = ["failed", "retrying", "starting", "waiting", "running", "stopped on request", "ended"];
const urgency = p => VERDICTS.indexOf(verdictOf(p)) * STATES.length + STATES.indexOf(stateOf(p));

/** By name, in the order of the page. */
let pipelines = new Map();
let answeredAt;

const filter = () => {
  const part = $("#overview").hidden ? "" : $("#overview input").value.trim().toLowerCase();
  for (const [name, one] of pipelines) one.node.hidden = !name.toLowerCase().includes(part);
};

const showPipelines = all => {
  const isList = all.length > MOST_OPEN, before = pipelines, places = new Map([...before.keys()].map((name, i) => [name, i]));
  // List pipelines with problems first, but keep the order while the user has one open.
  const isInUse = [...before.values()].some(one => one.node.open);
  const place = p => isInUse ? places.get(p.name) ?? places.size : urgency(p);
  pipelines = new Map(all.toSorted((a, b) => place(a) - place(b))
    .map(p => [p.name, before.get(p.name) ?? new Pipeline(p.name, !isList)]));
  for (const [name, one] of before) if (!pipelines.has(name)) one.close();
  $("#pipelines").classList.toggle("many", isList);
  setChildren($("#pipelines"), [...pipelines.values()].map(one => one.node));
  for (const p of all) pipelines.get(p.name).update(p);
  const states = STATES.map(state => [all.filter(p => stateOf(p) === state).length, state]).filter(([n]) => n);
  $("#overview").hidden = !isList;
  setText($("#overview p"), `${counted(all.length, "pipeline")}: ${states.map(([n, state]) => count(n) + " " + state).join(", ")}`);
  filter();
};

const showServers = servers => {
  const list = $("#servers"), entries = Object.entries(servers);
  setChildren(list, entries.map(([name, status], i) => {
    const item = list.children[i] ?? make("li");
    setText(item, `${name} ${status === "UP" ? "answers" : "does not answer"}`);
    setTone(item, status === "UP" ? "quiet" : "bad");
    return item;
  }));
};

/** Trouble shows in the browser's tab, too. */
const showInTab = (colour, news) => {
  const icon = `data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'><circle cx='8' cy='8' r='7' fill='%23${colour}'/></svg>`;
  const link = $("link[rel=icon]");
  if (link.getAttribute("href") !== icon) link.setAttribute("href", icon);
  document.title = (news ? news + " – " : "") + "Millrace";
};

/** The card of the pipeline with the worst verdict can be far down, so its reason stands at the top too. */
const showWorst = (all, verdict) => {
  const node = $("#worst"), p = all.find(it => verdictOf(it) === verdict);
  node.hidden = !p?.health?.reason || ($("#cluster").hidden && pipelines.keys().next().value === p.name);
  if (node.hidden) return;
  setMessage(node, `${p.name} ${verdict.name === "behind" ? "is " : ""}${verdict.label}: ${p.health.reason}`);
  setTone(node, verdict.tone);
};

const show = ([all, instance, cluster]) => {
  answeredAt = Date.now();
  $("#silence").hidden = true;
  document.body.classList.remove("stale");
  setText($("#instance"), `Version ${instance.millrace} at ${instance.address}, started ${ago(instance.started)}`);
  $("#instance").title = "Started " + clock(Date.parse(instance.started));
  $("#unlock").hidden = knownToken() !== null;
  showCluster(cluster);
  showPipelines(all);
  const worst = VERDICTS.find(it => all.some(p => verdictOf(p) === it)), n = all.filter(p => verdictOf(p) === worst).length;
  showWorst(all, worst);
  if (!worst) showInTab("8792a0", "");
  else showInTab(worst.colour, worst.name === "well" ? "" : `${n} ${n === 1 ? worst.label : worst.plural}`);
};

const showSilence = () => {
  setText($("#silence"), "This instance does not respond. The page tries again every second."
    + (answeredAt ? ` The figures below are from ${clock(answeredAt)}.` : ""));
  $("#silence").hidden = false;
  document.body.classList.add("stale");
  showInTab("c4192a", "No answer");
};

// Poll the health check separately, so that a hanging source or target does not delay the rest of the page.
const polls = [
  new Poll(() => Promise.all(["api/pipelines?collections=none", "api/instance", "api/cluster"].map(path => get(path))), show, showSilence),
  new Poll(() => get("health", [200, 503]), showServers)];

setText($("#zone"), "Times are in the time zone " + new Intl.DateTimeFormat("en").resolvedOptions().timeZone + ".");
$("#overview input").addEventListener("input", filter);
const look = () => polls.forEach(poll => poll.ifOlderThan(0));
$("#unlock").addEventListener("click", () => askForToken().then(look));
look();
setInterval(look, 1000);
