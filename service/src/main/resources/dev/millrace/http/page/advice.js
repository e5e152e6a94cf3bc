// Millrace's messages advise commands. Where the page can do the same, the advice names the button or the part instead.

/** The verb and the object that replace each command. A command with other arguments does something else, so it stays. */
const ON_THE_PAGE = new Map([
  ["start", ["press", "“Start”"]],
  ["stop", ["press", "“Stop”"]],
  ["restart", ["press", "“Restart”"]],
  ["snapshot", ["press", "“New snapshot”"]],
  ["pause", ["press", "“Pause snapshots”"]],
  ["resume", ["press", "“Resume snapshots”"]],
  ["verify", ["press", "“Verify”"]],
  ["deadletters replay --all", ["press", "“Replay all”"]],
  ["deadletters discard --all", ["press", "“Discard all”"]],
  ["deadletters list", ["open", "“Dead letters”"]],
  ["status", ["see", "this page"]]]);

const replacementOf = code => {
  const [, command] = code.match(/^`millrace (.*)`$/) ?? [];
  const [, collection] = command?.match(/^snapshot (\w[\w-]*\.[^\s*]+)$/) ?? [];
  return collection ? ["press", "“New snapshot” in the row of " + collection] : ON_THE_PAGE.get(command);
};

const capitalized = text => text[0].toUpperCase() + text.slice(1);

/** Text in backticks, after the verb "run" or after a word that continues a list. */
const STEP = /(\b[Rr]un |\b(?:and|or|then) |, )?(`[^`]*`)/g;

export const inPageWords = message => {
  // In "run A and B", one step can become a button while the other stays a command. Then each needs its own verb.
  let sharedVerb, end = 0;
  return message.replace(STEP, (step, before = "", code, at) => {
    const [verb, object] = replacementOf(code) ?? ["run", code];
    const isListed = sharedVerb && before && !/[.;:] /.test(message.slice(end, at)) && code.startsWith("`millrace ");
    const previous = sharedVerb;
    end = at + step.length;
    sharedVerb = /^run/i.test(before) || isListed ? verb : undefined;
    if (/^run/i.test(before)) return `${before === "Run " ? capitalized(verb) : verb} ${object}`;
    if (isListed && verb !== previous) return `${before}${verb} ${object}`;
    return before + (!before && message.endsWith(". ", at) ? capitalized(object) : object);
  });
};
