// How a pipeline keeps its live views current, and what that costs MongoDB.
import { $, fill, lines, plain, setText } from "./dom.js";
import { counted, milliseconds, percent } from "./format.js";

export const withoutIndex = ({ views }) => {
  const lacking = views.filter(view => view.missing_indexes.length).length;
  return lacking ? counted(lacking, "view") + " with a missing index" : "";
};

const withCommandAsCode = advice => advice.replace(/\bdb\.(?:getCollection\([^`]*\)|\w+)\.createIndex\([^`]*\)/, "`$&`");

const cells = view => [
  plain(view.name),
  lines([view.method, "detail"], [view.description.slice(view.method.length).replace(/^[:,] /, ""), "quiet"],
    ...view.missing_indexes.map(advice => [withCommandAsCode(advice), "notice warn"])),
  view.busy_share === null ? lines(["one run for each scan"])
    : lines([percent(view.busy_share) + " of the last minute"],
      [view.last_update_millis !== null && "last update took " + milliseconds(view.last_update_millis), "quiet"])];

export class Views {
  constructor(node) {
    this.node = node;
  }

  update(p) {
    this.node.hidden = !p.views.length;
    setText($("summary span", this.node), withoutIndex(p));
    fill($("table", this.node), p.views, cells);
  }
}
