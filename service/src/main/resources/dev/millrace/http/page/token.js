// The token, which the page asks for once, and keeps until the tab is closed.
import { $, setMarkup, setText } from "./dom.js";

// Keep a token for each path, because a proxy can serve several instances under one host name.
const KEY = "millrace-token" + location.pathname.slice(1);

export const knownToken = () => sessionStorage.getItem(KEY);

/** As `fetch`, with a token unless that is null. Keeps the token only while the instance accepts it. */
export const fetchWith = async (token, address, options) => {
  const answer = await fetch(address, { cache: "no-store", headers: token === null ? {} : { Authorization: "Bearer " + token }, ...options });
  const verdict = answer.headers.get("Millrace-Token");
  if (token !== null && verdict === "accepted") sessionStorage.setItem(KEY, token);
  // A generated token changes with each restart.
  else if (verdict === "missing" && token === knownToken()) sessionStorage.removeItem(KEY);
  return answer;
};

/** Shows where to find the token. If the instance has none, there is nothing to ask for. */
const explainToken = (dialog, { token, file }) => {
  setMarkup($("#confirm-token span"), {
    configured: "Token of this instance (`http.token` or `HTTP_TOKEN`)",
    generated: `Token of this instance: the content of \`${file}\` on its machine`,
    none: "This page is read-only and shows no documents, because no token is configured. Set `http.token` or `HTTP_TOKEN`, and restart Millrace.",
  }[token] ?? "Token of this instance");
  $("input", dialog).hidden = $("button.main", dialog).disabled = token === "none";
};

/**
 * Asks a question, and for the token unless that is known. Resolves to the token, or to null if the user cancels.
 * `problem` is the reason to ask again.
 */
export const confirm = async (title, text, yes, problem = "") => {
  const dialog = $("#confirm"), input = $("input", dialog), field = $("#confirm-token"), known = knownToken();
  const showField = isShown => {
    field.hidden = !isShown;
    input.required = isShown;
  };
  setText($("#confirm-title"), title);
  setText($("#confirm-text"), text);
  setText($("#confirm-problem"), problem);
  setText($("button.main", dialog), yes);
  showField(known === null || problem !== "");
  input.value = "";
  explainToken(dialog, {});
  // This also tests the known token, because the instance may have restarted since the page last heard from it.
  fetchWith(known, "api/access").then(answer => answer.json()).then(access => {
    if (field.hidden && knownToken() === null) {
      showField(true);
      input.focus();
    }
    explainToken(dialog, field.hidden ? {} : access);
  }, () => {});
  dialog.showModal();
  return new Promise(resolve => {
    dialog.onsubmit = ({ submitter }) => resolve(submitter.value !== "yes" ? null : field.hidden ? known : input.value.trim());
    // Escape closes without submitting. This event comes late, so it can belong to the previous question.
    dialog.onclose = () => { if (!dialog.open) resolve(null); };
  });
};

export const WRONG_TOKEN = "The token is wrong. Enter it again.";

/** A browser refuses to send other characters in a header. */
export const canBeToken = text => /^[\t -\xff]*$/.test(text);

/** Asks until the token is known, or the user cancels. */
export const askForToken = async () => {
  for (let problem; knownToken() === null;) {
    const token = await confirm("Show the details", "Documents, their _ids and the full messages of errors require the token.", "Show", problem);
    if (token === null) return;
    problem = !canBeToken(token) ? WRONG_TOKEN
      : await fetchWith(token, "api/access").then(() => WRONG_TOKEN, () => "This instance does not respond. Try again.");
  }
};
