// The web page: reads the HTTP API every second. Its parts are the modules in the folder `page`.
import { showAlerts, showSilence } from "./page/alerts.js";
import { get, Poll } from "./page/api.js";
import { showCluster } from "./page/cluster.js";
import { $, make, setChildren, setText, setTone } from "./page/dom.js";
import { ago, clock } from "./page/format.js";
import { PipelineList } from "./page/list.js";
import { askForToken, knownToken } from "./page/token.js";

/** A frozen process or a broken network fails no request, so the page does not wait for a failure. */
const STALE_AFTER_MILLIS = 3000;

let answeredAt, staleTimer, servers = {};

const showServers = answer => {
  servers = answer;
  const list = $("#servers");
  setChildren(list, Object.entries(servers).map(([name, status], i) => {
    const item = list.children[i] ?? make("li");
    setText(item, `${name} ${status === "UP" ? "answers" : "does not answer"}`);
    setTone(item, status === "UP" ? "quiet" : "bad");
    return item;
  }));
};

const show = ([all, instance, cluster]) => {
  answeredAt = Date.now();
  clearTimeout(staleTimer);
  staleTimer = undefined;
  document.body.classList.remove("stale");
  setText($("#instance"), `Version ${instance.millrace} at ${instance.address}, started ${ago(instance.started)}`);
  $("#instance").title = "Started " + clock(Date.parse(instance.started));
  $("#unlock").hidden = knownToken() !== null;
  showCluster(cluster);
  pipelines.update(all);
  showAlerts(all, servers, cluster);
};

const showStale = () => {
  document.body.classList.add("stale");
  pipelines.showStale();
  showSilence(answeredAt);
};

const ask = () => {
  // The time counts from the question and not from the last answer, because a hidden tab asks only once a minute.
  staleTimer ??= setTimeout(showStale, STALE_AFTER_MILLIS);
  return Promise.all(["api/pipelines?collections=none", "api/instance", "api/cluster"].map(path => get(path)));
};

const overview = new Poll(ask, show, showStale);
// Poll the health check separately, so that a hanging source or target does not delay the rest of the page.
const health = new Poll(() => get("health", [200, 503]), showServers);
const pipelines = new PipelineList(() => overview.now());
const look = () => [overview, health].forEach(poll => poll.ifOlderThan(0));

setText($("#zone"), "Times are in the time zone " + new Intl.DateTimeFormat("en").resolvedOptions().timeZone + ".");
$("#unlock").addEventListener("click", () => askForToken().then(look));
$("#worst").addEventListener("click", () => pipelines.reveal($("#worst").value));
document.addEventListener("visibilitychange", look);
look();
setInterval(look, 1000);
