// Shows who held an address or prefix, or what a subscriber held, and for which times that is unknown.

import { badge, byId, detail, element, errorNotice, identifier, note, notice, table, warningNotice } from "./dom.js";
import { dateTime, timeOfDay } from "./format.js";
import { ASSUMED_LINE, clientCell, endCell, leaseName, LOCATION_COLUMNS } from "./holder.js";
import { lookup, warnings } from "./lookup.js";
import { pushUrl, readUrl, replaceUrl } from "./search-url.js";
import { saveButton } from "./spreadsheet.js";
import { timelineChart } from "./timeline-chart.js";

const MINUTE_SECONDS = 60;
const RELATIVE_TIME = /(ago|now)$/i;

const section = byId("timeline");
const statusArea = byId("timeline-status");
const rowsArea = byId("timeline-table");
const fromInput = byId("timeline-from");
const toInput = byId("timeline-to");

let running = new AbortController();

const time = (seconds) => element("time", "", dateTime(seconds));

// Merges the three lists of the response. Each interval has a kind, and `from` and `until` in
// seconds, both inclusive.
function intervals(history) {
  const range = (kind, label) => (interval) =>
    ({ ...interval, kind, label, from: Number(interval.from), until: Number(interval.until) });
  return [
    ...history.periods.map((period) => ({
      ...period,
      kind: "held",
      from: Number(period.since),
      until: Number(period.end === "STILL_HELD" ? history.summary.time : period.until),
    })),
    ...history.unknown.map(range("unknown", "unknown")),
    ...history.vacant.map(range("vacant", history.address ? "nobody" : "no lease")),
  ].sort((a, b) => a.from - b.from);
}

// Returns the rows of the table. An unknown time within a period becomes a note of that period, and
// adjacent unknown times share a row.
function rows(all) {
  const periods = all.filter(({ kind }) => kind === "held").map((period) => ({ ...period, notes: [] }));
  const outside = [];
  function addOutside(from, until, description) {
    const last = outside.at(-1);
    if (from > until) return;
    if (last?.until === from - 1) Object.assign(last, { until, reasons: last.reasons.add(description) });
    else outside.push({ kind: "unknown", from, until, reasons: new Set([description]) });
  }
  for (const { from, until, description } of all.filter(({ kind }) => kind === "unknown")) {
    let next = from;
    for (const period of periods.filter((one) => one.from <= until && one.until >= from)) {
      period.notes.push({ from: Math.max(from, period.from), until: Math.min(until, period.until), description });
      addOutside(next, period.from - 1, description);
      next = Math.max(next, period.until + 1);
    }
    addOutside(next, until, description);
  }
  return [...periods, ...outside, ...all.filter(({ kind }) => kind === "vacant")].sort((a, b) => a.from - b.from);
}

function state(interval) {
  if (interval.kind === "vacant") return badge("neutral", interval.label);
  if (interval.kind === "unknown") return badge("warn", "unknown");
  return [interval.uncertain ? badge("warn", "unknown") : badge("accent", "held"), detail(leaseName(interval.lease))];
}

const until = (interval) => (interval.kind === "held" ? endCell(interval) : time(interval.until));

function holder(row) {
  if (row.kind !== "held") return [...(row.reasons ?? [])].map((reason) => detail(reason));
  return [
    row.uncertain ? detail("Last known holder:") : "",
    clientCell(row),
    row.line_assumed ? detail(ASSUMED_LINE) : "",
    row.notes.map((part) => detail("Unknown from ", time(part.from), " to ", time(part.until), `: ${part.description}`)),
  ].flat();
}

function columns(history) {
  return [
    { title: "State", cell: state },
    {
      title: "From (UTC)",
      cell: (interval) => [time(interval.from), interval.may_start_earlier ? detail("or earlier") : ""],
    },
    { title: "Until (UTC)", cell: until },
    { title: "Holder", cell: holder },
    ...(history.periods.length === 0 ? [] : LOCATION_COLUMNS),
  ];
}

// Names a holder only for its own seconds, and says "nobody" only for the times that are vacant.
function answer(history, all) {
  const [from, to] = [Number(history.from), Number(history.to)];
  const when = `${from === to ? "At" : `From ${dateTime(from)} to`} ${dateTime(to)} UTC, `;
  const periods = all.filter(({ kind }) => kind === "held");
  const certain = periods.filter((period) => !period.uncertain);
  const name = (period) => (history.address ? period.holder.client : period.lease);
  const names = identifier([...new Set((certain.length > 0 ? certain : periods).map(name))].join(" and "));
  const [held, and, noun] = history.address ? ["was held by ", ", and by ", "holder"] : ["had ", ", and ", "lease"];
  const mayLackLeases = history.summary.relay_data_warnings.length > 0;
  let vacant = history.address ? "nobody held it" : "it had no lease";
  if (mayLackLeases) vacant = "no lease was found";
  if (certain.length > 0) {
    const isPartial = from < to && history.unknown.length > 0;
    const doubt = isPartial ? " Part of that time is unknown." : "";
    const tone = isPartial ? "warn" : "accent";
    if (certain.every((period) => period.from <= from && period.until >= to)) {
      return notice(tone, when, "it ", held, names, ".", doubt);
    }
    const holders = certain.flatMap((period, index) => [index === 0 ? held : and, identifier(name(period)),
      ` from ${timeOfDay(Math.max(from, period.from))} to ${timeOfDay(Math.min(to, period.until))} UTC`]);
    return notice(tone, "It ", ...holders, ".",
      doubt || (history.vacant.length > 0 ? ` Otherwise ${vacant} between ${dateTime(from)} and ${timeOfDay(to)} UTC.` : ""));
  }
  if (history.vacant.length > 0 && history.unknown.length === 0) return notice(mayLackLeases ? "warn" : "", when, vacant, ".");
  const reasons = history.unknown.map((interval) => interval.description).join("; ");
  return notice("warn", when, `the ${noun} is unknown: ${reasons}.`,
    ...(periods.length > 0 ? [` The last known ${noun} is `, names, "."] : []));
}

function parameters({ history: subject, from, to }) {
  return { "search.any": subject, ...(from && !to ? { at: from } : { from, to }) };
}

function showResult(history) {
  const fields = readUrl();
  const seconds = fields.from === "" ? Infinity : history.to - history.from + 1;
  const all = intervals(history);
  statusArea.replaceChildren(
    seconds <= MINUTE_SECONDS ? answer(history, all) : "",
    fields.from === "" ? note("Records before ", time(history.from), " are incomplete.") : "",
    history.summary.truncated ? notice("warn", "There are more periods than shown. Enter a shorter range.") : "",
    ...warnings(history.summary).map(warningNotice),
    element("p", "actions",
      saveButton({ endpoint: "history", parameters: parameters(fields), signal: running.signal, statusArea, rowsArea, showResult })));
  byId("timeline-chart").replaceChildren(seconds > 1 ? timelineChart(all, Number(history.from), Number(history.to)) : "");
  rowsArea.replaceChildren(table(columns(history), rows(all).reverse()));
}

// "5m ago" would mean another time in a shared URL or a saved file.
function fixRelativeTimes(fields, history) {
  for (const [name, input] of [["from", fromInput], ["to", toInput]]) {
    if (RELATIVE_TIME.test(fields[name])) fields[name] = input.value = `${dateTime(history[name])} UTC`;
  }
  replaceUrl(fields);
}

// Shows the history that the URL asks for, if any.
export async function openTimeline() {
  closeTimeline();
  const fields = readUrl();
  if (fields.history === "") return;
  [fromInput.value, toInput.value] = [fields.from, fields.to];
  section.querySelector("h3 .id").textContent = fields.history;
  section.hidden = false;
  running = new AbortController();
  const { signal } = running;
  statusArea.replaceChildren(note("Reading the history"));
  try {
    const history = await lookup("history", parameters(fields), signal);
    fixRelativeTimes(fields, history);
    showResult(history);
  } catch (error) {
    if (!signal.aborted) statusArea.replaceChildren(errorNotice(error));
  }
}

export function closeTimeline() {
  running.abort();
  [statusArea, byId("timeline-chart"), rowsArea, section.querySelector("h3 .id")].forEach((part) => part.replaceChildren());
  byId("timeline-form").reset();
  section.hidden = true;
}

byId("timeline-form").addEventListener("submit", (event) => {
  event.preventDefault();
  pushUrl({ ...readUrl(), from: fromInput.value.trim(), to: toInput.value.trim() });
  openTimeline();
});
