// The web page: reads the HTTP API every second, and changes only what differs, so that selected text stays selected.
const $ = (selector, at = document) => at.querySelector(selector);
const number = new Intl.NumberFormat("en");
const say = (node, value) => { if (node.textContent !== value) node.textContent = value; };
const make = (tag, text, kind) => {
  const node = document.createElement(tag);
  if (text !== undefined) node.textContent = text;
  if (kind) node.className = kind;
  return node;
};
// As say, with the words in backticks as code.
const explain = (node, value) => {
  if (node.dataset.shown === value) return;
  node.dataset.shown = value;
  node.replaceChildren(...value.split("`").map((part, i) => i % 2 ? make("code", part) : part));
};
const path = name => "api/pipelines/" + encodeURIComponent(name);
const get = async address => {
  const answer = await fetch(address, { cache: "no-store" });
  if (!answer.ok && answer.status !== 503) throw new Error((await answer.json()).message);
  return answer.json();
};

const bytes = n => {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let i = 0;
  for (; n >= 1024 && i < units.length - 1; i++) n /= 1024;
  return (i ? n.toFixed(1) : Math.round(n)) + " " + units[i];
};
const duration = s => s < 120 ? Math.round(s) + " s" : s < 7200 ? Math.floor(s / 60) + " min"
  : s < 172800 ? Math.floor(s / 3600) + " h" : Math.floor(s / 86400) + " days";
const ago = time => duration(Math.max(0, (Date.now() - Date.parse(time)) / 1000));
const orDash = (value, shown) => value === null || value === undefined ? "–" : shown(value);

const KINDS = { running: "good", stopped: "bad", leader: "good", UP: "good", DOWN: "bad" };

// ---- Changes, behind the token and a question ----

let token = sessionStorage.getItem("millrace-token") ?? "";

const confirmed = async (title, text, button) => {
  const dialog = $("#confirm"), input = $("input", dialog), yes = $("button.main", dialog);
  say($("#confirm-title"), title);
  say($("#confirm-text"), text);
  say(yes, button);
  $("#confirm-token").hidden = token !== "";
  input.required = token === "";
  input.value = "";
  dialog.returnValue = "no";
  dialog.showModal();
  await new Promise(resolve => dialog.addEventListener("close", resolve, { once: true }));
  if (dialog.returnValue !== "yes") return false;
  if (token === "") token = input.value;
  return true;
};

// The content of a document needs the token too, if the instance has one.
const getDocument = async address => {
  const ask = () => fetch(address, { cache: "no-store", headers: token === "" ? {} : { Authorization: "Bearer " + token } });
  let answer = await ask();
  if (answer.status === 401) {
    token = "";
    sessionStorage.removeItem("millrace-token");
    if (await confirmed("Show the document", "The content of a document requires the token.", "Show")) {
      try {
        answer = await ask();
      } finally {
        if (answer.status === 401) token = ""; else sessionStorage.setItem("millrace-token", token);
      }
    }
  }
  if (!answer.ok) throw new Error((await answer.json()).message);
  return answer.json();
};

const change = async (address, body, title, text, button) => {
  if (!await confirmed(title, text, button)) return;
  const news = $("#news");
  say(news, title + " …");
  try {
    const ask = more => fetch(address, { method: "POST", body: JSON.stringify({ ...body, ...more }), headers: { Authorization: "Bearer " + token } });
    let answer = await ask({}), told = await answer.json();
    // Of many dead letters, an answer is about the first thousand.
    for (const sum = { ...told }; answer.ok && told.next; told = { ...sum, next: told.next }) {
      answer = await ask({ after: told.next });
      told = await answer.json();
      for (const key of ["replayed", "ended", "discarded"]) if (key in sum) sum[key] += told[key] ?? 0;
    }
    if (answer.status === 401) { token = ""; sessionStorage.removeItem("millrace-token"); }
    else if (answer.status !== 403) sessionStorage.setItem("millrace-token", token);
    news.className = answer.ok ? "good" : "bad";
    say(news, title + ": " + (told.message ?? (told.replayed !== undefined ? told.ended + " of " + told.replayed + " accepted"
      : told.discarded !== undefined ? told.discarded + " discarded" : "done")));
  } catch (e) {
    // A token with characters that no header can have fails here too.
    if (token !== sessionStorage.getItem("millrace-token")) token = "";
    news.className = "bad";
    say(news, title + ": the request could not be sent. Check the token, and whether this instance responds");
  }
};

const action = (text, run, label) => {
  const button = make("button", text);
  button.type = "button";
  if (label) button.setAttribute("aria-label", label);
  button.addEventListener("click", run);
  return button;
};

// ---- Lines over time ----

const LINES = [
  ["rate", "Changes per second", n => number.format(Math.round(n)) + " /s"],
  ["lag", "Lag", n => duration(n)],
  ["dead_letters", "Dead letters", n => number.format(n)],
  ["memory", "Memory of this instance", bytes]];

const line = (figure, name, values, shown, span) => {
  const known = values.filter(v => v !== null), most = Math.max(...known, 0);
  const told = known.length ? `${shown(known.at(-1))}, at most ${shown(most)}` : "no figures yet";
  let drawn = "", pen = "M";
  values.forEach((v, i) => {
    if (v === null) { pen = "M"; return; }
    drawn += pen + i + " " + (98 - 96 * v / (most || 1)).toFixed(1);
    pen = "L";
  });
  $("path", figure).setAttribute("d", drawn);
  const svg = $("svg", figure);
  svg.setAttribute("viewBox", "0 0 " + Math.max(1, values.length - 1) + " 100");
  svg.setAttribute("aria-label", `${name}, last ${span}: ${told}`);
  say($("figcaption", figure), `${name}: ${told}`);
};

const chart = () => {
  const figure = make("figure"), svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  svg.setAttribute("preserveAspectRatio", "none");
  svg.setAttribute("role", "img");
  svg.append(document.createElementNS("http://www.w3.org/2000/svg", "path"));
  figure.append(svg, make("figcaption"));
  return figure;
};

// ---- One pipeline ----

const FIGURES = [
  ["Changes", p => number.format(p.events), "Changes and snapshot documents written to the target"],
  ["Lag", p => orDash(p.lag_seconds, duration), "How far the target is behind the newest change in MongoDB"],
  ["Data written", p => bytes(p.bytes_out), "Bytes written to the target"],
  ["Queue", p => bytes(p.queue_bytes), "Bytes read from MongoDB that wait for delivery to the target"],
  ["Restarts", p => number.format(p.restarts), "Starts of the pipeline after its first start"],
  ["Position saved", p => orDash(p.saved_age_seconds, s => duration(s) + " ago"), "Time since the resume position was last saved"]];

const STATUS = { pending: "not complete", unreadable: "cannot be read", done: "complete", not_copyable: "no snapshot possible", left: "no longer followed" };

class Pipeline {
  span = "hour"; from = 0; asked = {}; rates = new Map();

  constructor(name) {
    this.name = name;
    this.node = $("#pipeline").content.firstElementChild.cloneNode(true);
    const at = selector => $(selector, this.node);
    say(at(".name"), name);
    this.node.setAttribute("aria-label", "Pipeline " + name);
    this.figures = FIGURES.map(([label, , title]) => {
      const entry = make("div"), value = make("dd");
      entry.title = title;
      entry.append(make("dt", label), value);
      at(".figures").append(entry);
      return value;
    });
    this.charts = LINES.map(() => at(".lines").appendChild(chart()));
    for (const span of ["hour", "day"]) {
      const label = make("label"), radio = make("input");
      Object.assign(radio, { type: "radio", name: "span " + name, checked: span === this.span });
      radio.addEventListener("change", () => { this.span = span; this.asked.lines = 0; this.more(this.last); });
      label.append(radio, " last " + span);
      at(".span").append(label);
    }
    const ask = (text, what, body, consequence) => action(text, () =>
      change(path(name) + "/" + what, body, `${text}: ${name}`, consequence, text), `${text}: pipeline ${name}`);
    this.restart = ask("Restart", "restart", {}, "The pipeline starts again with the configuration file as it is now, and resumes where it stopped. Other pipelines continue.");
    this.pause = ask("Pause snapshots", "pause", {}, "Millrace copies no more existing documents until you resume. It continues to deliver changes.");
    this.resume = ask("Resume snapshots", "resume", {}, "Millrace continues to copy existing documents.");
    at(".actions").append(this.restart,
      ask("New snapshot", "snapshot", {}, "Millrace reads all documents of all collections again, which loads MongoDB and the target. When a collection is complete, rows whose documents no longer exist are DELETED from the target."),
      this.pause, this.resume,
      ask("Verify", "verify", {}, "Millrace compares every document in MongoDB with the target. This only reads, but takes time and loads both."));
    this.verified = at(".actions").appendChild(make("span", "", "verified"));
    const all = (text, what, consequence) => action(text, () =>
      change(path(name) + "/deadletters/" + what, { all: true }, `${text}: ${name}`, consequence, text), `${text} of pipeline ${name}`);
    at(".letters .buttons").append(
      all("Replay all", "replay", "Millrace sends the current document of each dead letter to the target again."),
      all("Discard all", "discard", "Millrace forgets these dead letters. The target keeps its old rows until the documents change again."));
    for (const details of this.node.querySelectorAll("details")) details.addEventListener("toggle", () => { this.asked = {}; this.more(this.last); });
    at("input[type=search]").addEventListener("input", () => { this.from = 0; this.asked.collections = 0; this.more(this.last); });
    at(".wide").setAttribute("aria-label", "Collections of " + name);
    const turn = step => action(step < 0 ? "Previous" : "Next", () => { this.from += step; this.asked.collections = 0; this.more(this.last); });
    this.previous = turn(-100);
    this.next = turn(100);
    at(".collections > .buttons").append(this.previous, this.next);
  }

  show(p) {
    const at = selector => $(selector, this.node), kind = KINDS[p.state] ?? "warn";
    this.last = p;
    this.node.classList.toggle("trouble", p.state === "stopped");
    const state = at(".state");
    say(state, p.state);
    state.className = "state " + kind;
    say(at(".since"), p.since ? "for " + ago(p.since) : "");
    say(at(".route"), p.source + " → " + p.sink);
    const detail = at(".detail");
    explain(detail, p.state === "running" ? "" : p.detail);
    detail.className = "detail " + kind;
    explain(at(".advice"), p.advice ? "What to do: " + p.advice : "");
    FIGURES.forEach(([, value], i) => say(this.figures[i], value(p)));
    const left = p.copy.history_left_seconds, history = at(".history");
    say(history, left === null ? "" : "If delivery stops now, MongoDB's oplog contains the resume position for another " + duration(left) + "."
      + (left < 14400 ? " Then a new snapshot is necessary. Make the target available, or enlarge the oplog." : ""));
    history.className = "history " + (left !== null && left < 14400 ? "bad" : "quiet");
    const copies = p.copy.summary;
    this.pause.hidden = !copies.pending || p.copy.edits.paused.length > 0;
    this.resume.hidden = p.copy.edits.paused.length === 0;
    say(at(".letters summary"), "Dead letters: " + number.format(p.dead_letters));
    at(".letters").hidden = !p.dead_letters;
    const trouble = [copies.pending && number.format(copies.pending) + " with an incomplete snapshot", copies.suspended && number.format(copies.suspended) + " whose table rejects writes"];
    say(at(".collections summary"), "Collections: " + [number.format(copies.collections), ...trouble.filter(Boolean)].join(", "));
    at(".collections").hidden = !copies.collections;
    const c = p.copy.commit;
    say(at(".commit"), !c.time ? "The target has no commit point yet." : c.consistent
      ? "The target contains all changes up to the last commit point, " + c.time + "."
      : `The target is not consistent${c.reason ? ": " + c.reason : ""}. Last commit point: ${c.time}.`);
    say(at(".delivered"), `Written to the target: ${p.position_time ?? "none yet"} ${p.position ?? ""}`);
    say(at(".saved"), `Saved resume position: ${p.saved_position_time ?? "none yet"} ${p.saved_position ?? ""}`);
    this.more(p);
  }

  // What costs more is asked for rarely, and only while it is open.
  async more(p) {
    const due = (what, pause) => {
      const now = performance.now();
      if (now - (this.asked[what] ?? -1e9) < pause) return false;
      this.asked[what] = now;
      return true;
    };
    try {
      if (due("lines", 10000)) this.lines(await get(path(this.name) + "/figures?span=" + this.span));
      if ($(".letters", this.node).open && p.dead_letters && due("letters", 3000))
        this.letters(await get(path(this.name) + "/deadletters?order=newest&limit=50"));
      if ($(".collections", this.node).open && due("collections", 1000)) {
        const search = $("input[type=search]", this.node).value;
        this.collections(await get(`${path(this.name)}/collections?from=${this.from}&search=${encodeURIComponent(search)}`));
      }
      if (due("verify", 3000)) this.verification(await get(path(this.name) + "/verify"));
    } catch (e) {
      // The next second tries again; the page says if the instance does not respond.
    }
  }

  lines(told) {
    LINES.forEach(([key, name, shown], i) => line(this.charts[i], name, told[key], shown, this.span));
  }

  verification(told) {
    explain(this.verified, told.state === "none" ? "" : told.message);
    this.verified.className = "verified " + ({ done: told.equal ? "good" : told.differences ? "bad" : "warn", failed: "bad" }[told.state] ?? "quiet");
  }

  letters(told) {
    const list = $(".letters ul", this.node), key = one => one.collection + " " + one.id;
    const wanted = new Map(told.letters.map(one => [key(one), one]));
    for (const item of [...list.children]) if (!wanted.has(item.dataset.key)) item.remove();
    const held = new Map([...list.children].map(item => [item.dataset.key, item]));
    told.letters.forEach((one, i) => {
      let item = held.get(key(one));
      if (!item) {
        item = make("li");
        item.dataset.key = key(one);
        const buttons = make("p", undefined, "buttons"), body = { collection: one.collection, id: one.id };
        const which = `document ${one.id} of ${one.collection}`;
        buttons.append(
          action("Replay", () => change(path(this.name) + "/deadletters/replay", body, "Replay " + which,
            "Millrace sends the current document to the target again.", "Replay"), "Replay " + which),
          action("Discard", () => change(path(this.name) + "/deadletters/discard", body, "Discard " + which,
            "Millrace forgets this dead letter. The target keeps its old row until the document changes again.", "Discard"), "Discard " + which));
        const details = make("details"), document = make("pre");
        details.append(make("summary", "Document"), document);
        details.addEventListener("toggle", async () => {
          if (!details.open) return;
          try {
            const told = await getDocument(`${path(this.name)}/deadletters/document?collection=${encodeURIComponent(one.collection)}&id=${encodeURIComponent(one.id)}`);
            say(document, told.document ?? "The target did not keep the document.");
          } catch (e) {
            say(document, e.message);
          }
        });
        item.append(make("strong", one.collection + " " + one.id), make("p", undefined, "reason"), details, buttons);
      }
      say($(".reason", item), `${one.at}: ${one.reason} (${one.code})`);
      if (list.children[i] !== item) list.insertBefore(item, list.children[i] ?? null);
    });
  }

  // Over ten seconds: a snapshot moves in ranges.
  rate(c) {
    const now = performance.now();
    let seen = this.rates.get(c.name) ?? [];
    if (seen.length && seen.at(-1).copied > c.copied) seen = [];
    seen = [...seen.filter(s => now - s.at < 10000), { at: now, copied: c.copied }];
    this.rates.set(c.name, seen);
    const span = now - seen[0].at;
    return span < 500 ? null : (c.copied - seen[0].copied) * 1000 / span;
  }

  collections(told) {
    const body = $("tbody", this.node);
    say($(".found", this.node), number.format(told.matching) + " found" + (told.matching > 100 ? `, from ${told.from + 1}` : ""));
    this.previous.hidden = told.from === 0;
    this.next.hidden = told.from + told.collections.length >= told.matching;
    while (body.rows.length > told.collections.length) body.lastElementChild.remove();
    told.collections.forEach((c, i) => {
      let row = body.rows[i];
      if (!row) {
        row = body.insertRow();
        for (const kind of ["", "", "", "number", "number", "number"]) row.insertCell().className = kind;
        row.cells[2].append(make("progress"));
      }
      const copying = c.status === "pending" && !c.paused, speed = copying ? this.rate(c) : null;
      const left = speed >= 1 && c.estimated !== null ? Math.max(0, c.estimated - c.copied) / speed : null;
      const bar = row.cells[2].firstElementChild, share = c.status === "done" ? 1 : c.estimated ? Math.min(1, c.copied / c.estimated) : 0;
      bar.value = share;
      bar.setAttribute("aria-label", "snapshot of " + c.name);
      say(row.cells[0], c.name);
      say(row.cells[1], (c.suspended ? "the table rejects writes" : STATUS[c.status]) + (c.paused ? ", paused" : "") + (c.reason ? ": " + c.reason : ""));
      row.cells[1].className = c.suspended || c.status === "unreadable" ? "bad" : c.status === "done" ? "good" : "warn";
      say(row.cells[3], number.format(c.copied) + (c.estimated && c.status === "pending" ? " of about " + number.format(c.estimated) : ""));
      say(row.cells[4], orDash(speed, s => number.format(Math.round(s)) + " /s"));
      say(row.cells[5], orDash(left, duration));
    });
  }
}

// ---- The whole page ----

const shown = new Map();

const cluster = c => {
  const at = $("#cluster"), text = JSON.stringify(c);
  if (at.dataset.shown === text) return;
  at.dataset.shown = text;
  at.replaceChildren();
  if (!c.members.length) return;
  const section = make("section"), title = make("h2", "Cluster " + c.name + " "), table = make("table"), head = make("tr");
  title.append(make("span", c.role, "state " + (KINDS[c.role] ?? "warn")));
  head.append(...["Instance", "Role", "Web page", "Address for other instances"].map(name => make("th", name)));
  table.append(head, ...c.members.map(m => {
    const row = make("tr"), page = make("td"), link = make("a", m.http);
    link.href = "//" + m.http + "/";
    page.append(link);
    row.append(make("td", m.id + (m.id === c.instance ? " (this one)" : "")), make("td", m.role, KINDS[m.role]), page, make("td", m.address));
    return row;
  }));
  const wide = make("div", undefined, "wide");
  wide.append(table);
  section.append(title, wide);
  if (c.waiting_for) section.append(make("p", "Waiting: " + c.waiting_for, "warn"));
  else if (!c.leader) section.append(make("p", "No leader: an election is in progress, or too few instances respond.", "bad"));
  at.append(section);
};

// Trouble shows in the tab, too.
const tab = (stopped, late) => {
  const colour = stopped ? "%23c4192a" : late ? "%23d29922" : "%231a7f37";
  const icon = `data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'><circle cx='8' cy='8' r='7' fill='${colour}'/></svg>`;
  const link = $("link[rel=icon]");
  if (link.getAttribute("href") !== icon) link.setAttribute("href", icon);
  document.title = (stopped ? `${stopped} stopped – ` : late ? `${late} not running – ` : "") + "Millrace";
};

const look = async () => {
  try {
    const [pipelines, servers, instance, members] =
      await Promise.all(["api/pipelines?collections=none", "health", "api/instance", "api/cluster"].map(get));
    const main = $("#pipelines"), names = new Set(pipelines.map(p => p.name));
    for (const [name, one] of shown) if (!names.has(name)) { one.node.remove(); shown.delete(name); }
    for (const p of pipelines) {
      if (!shown.has(p.name)) {
        shown.set(p.name, new Pipeline(p.name));
        main.append(shown.get(p.name).node);
      }
      shown.get(p.name).show(p);
    }
    cluster(members);
    say($("#servers"), Object.entries(servers).map(([name, answer]) => `${name} ${answer === "UP" ? "answers" : "DOES NOT ANSWER"}`).join(", "));
    $("#servers").className = Object.values(servers).includes("DOWN") ? "bad" : "quiet";
    say($("#instance"), `Version ${instance.millrace}, address ${instance.address}, started ${instance.started}`);
    $("#instance").className = "quiet";
    const follows = members.role === "follower";
    tab(pipelines.filter(p => p.state === "stopped").length, follows ? 0 : pipelines.filter(p => p.state !== "running" && p.state !== "ended").length);
  } catch (e) {
    say($("#instance"), "This instance does not respond. The page tries again every second.");
    $("#instance").className = "bad";
    document.title = "No answer – Millrace";
  }
  setTimeout(look, 1000);
};
look();
