// The instances of the cluster. An instance that is alone shows nothing.
import { $, make, setText, setTone } from "./dom.js";

const toneOf = role => ({ leader: "good", follower: "quiet" })[role] ?? "warn";

/** An address is host:port, with https:// before it if the instance uses TLS. */
const link = address =>
  Object.assign(make("a", address), { href: (address.startsWith("https://") ? address : "http://" + address) + "/" });

const row = (member, self) => {
  const node = make("tr"), page = make("td");
  if (member.http) page.append(link(member.http));
  node.append(
    make("td", member.id + (member.id === self ? " (this one)" : "")),
    make("td", member.role, toneOf(member.role)), page, make("td", member.address));
  return node;
};

export const showCluster = cluster => {
  const node = $("#cluster"), notice = $(".notice", node);
  node.hidden = !cluster.members.length;
  if (node.hidden) return;
  setText($(".name", node), "Cluster " + cluster.name);
  setText($(".state", node), cluster.role);
  setTone($(".state", node), toneOf(cluster.role));
  notice.hidden = !cluster.waiting_for && Boolean(cluster.leader);
  setText(notice, cluster.waiting_for ? "Waiting: " + cluster.waiting_for : "No leader: an election is in progress, or too few instances respond.");
  setTone(notice, cluster.waiting_for ? "warn" : "bad");
  const members = JSON.stringify(cluster.members);
  if (node.dataset.shown === members) return;
  node.dataset.shown = members;
  $("tbody", node).replaceChildren(...cluster.members.map(member => row(member, cluster.instance)));
};
