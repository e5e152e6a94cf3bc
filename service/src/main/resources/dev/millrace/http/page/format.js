// Numbers and times as people read them. Times are in the browser's time zone.
const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const tenths = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });
const short = new Intl.NumberFormat("en", { notation: "compact", maximumFractionDigits: 1 });
const seconds = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const minutes = new Intl.DateTimeFormat("en-GB", { timeStyle: "short" });
const days = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium" });

export const count = n => whole.format(n);
export const shortCount = n => short.format(n);
export const rate = n => (n < 10 ? tenths : whole).format(n);
export const percent = share => share > 0 && share < .001 ? "under 0.1%" : rate(share * 100) + "%";
export const milliseconds = n => n < 1 ? "under 1 ms" : n < 1000 ? n + " ms" : rate(n / 1000) + " s";
export const counted = (n, noun) => `${count(n)} ${noun}${n === 1 ? "" : "s"}`;
export const orDash = (value, format) => value === null || value === undefined ? "–" : format(value);
export const orUnknown = (value, format) => value === null || value === undefined ? "unknown" : format(value);

/** How a row differs from its document, by the API's word. */
export const DIFFERENCES = { missing: "the row is missing", different: "the row differs", extra: "the row has no document" };

export const bytes = n => {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let i = 0;
  for (; n >= 1024 && i < units.length - 1; i++) n /= 1024;
  return (n < 100 ? tenths : whole).format(n) + " " + units[i];
};

export const duration = s => s < 120 ? Math.round(s) + " s"
  : s < 7200 ? Math.floor(s / 60) + " min"
  : s < 172800 ? Math.floor(s / 3600) + " h"
  : Math.floor(s / 86400) + " days";

export const timeOfDay = (millis, withSeconds) => (withSeconds ? seconds : minutes).format(millis);

/** "14:05:09" for today, "3 Dec 2026, 14:05" for other days. */
export const clock = millis => days.format(millis) === days.format(Date.now())
  ? seconds.format(millis)
  : `${days.format(millis)}, ${minutes.format(millis)}`;

let instanceAheadMillis = 0;

/** Ages are measured by the instance's clock. It reports whole seconds, so small differences mean nothing. */
export const setInstanceTime = millis => {
  const ahead = millis - Date.now();
  instanceAheadMillis = Math.abs(ahead) > 5000 ? ahead : 0;
};

const ageSeconds = iso => Math.max(0, (Date.now() + instanceAheadMillis - Date.parse(iso)) / 1000);

export const age = iso => duration(ageSeconds(iso));
export const secondsAgo = s => s < 5 ? "just now" : duration(s) + " ago";
export const ago = iso => secondsAgo(ageSeconds(iso));
