// Runs the search form, and shows its progress and results.

import { badge, byId, detail, element, errorNotice, identifier, link, note, notice, smallButton, table, update, warningNotice } from "./dom.js";
import { dateTime, number, plural } from "./format.js";
import { ASSUMED_LINE, clientCell, endCell, leaseName, LOCATION_COLUMNS } from "./holder.js";
import { lookup, warnings } from "./lookup.js";
import { readUrl, writeUrl } from "./search-url.js";
import { saveButton } from "./spreadsheet.js";
import { closeTimeline, openTimeline } from "./timeline.js";

// An IPv6 address and a time, or a line of a web server's log, which has the time in brackets.
const ADDRESS_AND_TIME = /^(\[?[\da-f]{4}:[\da-f]*:\S*)\s+(?:[^[]*\[([^\]]+)\].*|(?:at\s+)?(.+))$/i;
const KIND = /^(MAC |hardware |host )?\S+/;

const form = byId("search-form");
const valueInput = byId("search-value");
const keySelect = byId("search-key");
const progress = byId("search-progress");
const statusArea = byId("search-status");
const results = byId("search-results");

// The keys are the values of the select element, and of "by" in the URL.
const PLACEHOLDERS = {
  "": valueInput.placeholder,
  match: "Part of a line, host name or MAC address",
  relay: "Relay-ID or link-address",
};

let running = new AbortController();
let searched = { find: "", by: "" };
let hasReadUrl = false;

function historyButton(text, subject) {
  const button = smallButton(text, () => {
    openTimeline({ ...searched, history: subject });
    byId("timeline-title").focus();
  });
  button.ariaLabel = `${text} of ${subject}`;
  return button;
}

function validity(lease) {
  const end = lease.valid_end === undefined ? "infinite" : element("time", "", dateTime(lease.valid_end));
  return [
    end,
    lease.registered ? detail("Registered by the client") : "",
    detail("Seen ", element("time", "", dateTime(lease.cltt))),
    detail(`by ${lease.sources.join(", ")}`),
  ];
}

function nextHopCell({ next_hop: hop }) {
  const isFault = hop.reason === "NO_RELAY_DATA" || hop.reason === "INVALID_PEER";
  return [hop.address ? identifier(hop.address) : badge(isFault ? "bad" : "neutral", "none"), detail(hop.description)];
}

const leaseCell = ({ lease }) => [leaseName(lease), detail(historyButton("History", lease))];

const LAST_COLUMNS = [
  { title: "Last lease", cell: leaseCell },
  { title: "Client", cell: (period) => [...clientCell(period), period.line_assumed ? detail(ASSUMED_LINE) : ""] },
  ...LOCATION_COLUMNS,
  { title: "Ended (UTC)", cell: endCell },
];

const COLUMNS = [
  { title: "Lease", cell: leaseCell },
  { title: "Client", cell: clientCell },
  ...LOCATION_COLUMNS,
  { title: "Next hop", cell: nextHopCell },
  { title: "Valid until (UTC)", cell: validity },
];

function showProgress(scan) {
  const bar = progress.querySelector("progress");
  let text = scan?.queued ? "Waiting for other searches to finish" : "Searching";
  if (scan?.rows_total > 0 && !scan.queued) {
    bar.value = scan.rows_scanned / scan.rows_total;
    text = `Scanned ${number(scan.rows_scanned)} of about ${plural(scan.rows_total, "record")}`;
  } else {
    bar.removeAttribute("value");
  }
  update(progress.querySelector("span"), text);
  progress.hidden = false;
}

// Names what matched, or else the value and the kinds of identifier that were tried.
function describe(interpretations, matched) {
  if (matched.length > 0) return matched.join(" or ");
  if (interpretations.length === 1) return interpretations[0];
  return `${searched.find} (as ${[...new Set(interpretations.map((text) => text.match(KIND)[0]))].join(", ")})`;
}

function showSummary({ summary, matched, last_periods: last }, count, interpretations) {
  const sentence = last.length > 0 ? (...parts) => notice("accent", ...parts, " The last known one is below.") : note;
  // After a warning, an empty result does not prove that there is no such lease.
  const isUncertain = count === 0 && warnings(summary).length > 0;
  let found = count === 0 ? "No current lease" : plural(count, "lease");
  if (isUncertain) found = "No lease found";
  if (summary.truncated) found = `The first ${found}`;
  statusArea.replaceChildren(
    sentence(`${found} for `, element("bdi", "", describe(interpretations, matched)), ".",
      isUncertain ? " The data may be incomplete." : "",
      summary.truncated ? " Use bindery lease find to list more." : ""),
    ...warnings(summary).map(warningNotice));
}

const isAddressOrPrefix = (interpretation) => /^(address|prefix) /.test(interpretation);

function matchButton(value) {
  return element("p", "actions", smallButton("Search for it as a part of a value", () => {
    fillForm({ find: value, by: "match" });
    search({ find: value, by: "match" });
    valueInput.focus();
  }));
}

// A typed address can have been in another prefix than today, or be held by nobody now.
function timelineSubject(value, leases, interpretations) {
  const isOneClient = leases.every((lease) => lease.holder.client === leases[0].holder.client);
  if (interpretations.some(isAddressOrPrefix) && (interpretations.length === 1 || leases.length === 0)) {
    return isOneClient || !value.includes("/") ? value : "";
  }
  return isOneClient && leases.length > 0 ? leases[0].lease : "";
}

function clear() {
  running.abort();
  statusArea.replaceChildren();
  results.replaceChildren();
  closeTimeline();
}

// Takes the fields of the URL.
async function search(fields) {
  const { find: value, by } = fields;
  clear();
  searched = { find: value, by };
  writeUrl(fields);
  const [, address, loggedTime, typedTime] = value.match(ADDRESS_AND_TIME) ?? [];
  if (address && by === "") {
    // Today's holder is not shown, because it could be mistaken for the answer.
    openTimeline({ find: value, history: address, from: fields.from || loggedTime || typedTime, to: fields.to ?? "" });
    return;
  }
  const request = new AbortController();
  running = request;
  const leases = [];
  const interpretations = [];
  showProgress();
  try {
    const parameters = { [by || "any"]: value, include_last: true };
    const outcome = await lookup("leases", parameters, request.signal, (message) => {
      interpretations.push(...message.interpretations);
      if (message.progress) showProgress(message.progress);
      if (message.leases.length === 0) return;
      leases.push(...message.leases);
      results.replaceChildren(table(COLUMNS, leases));
    });
    showSummary(outcome, leases.length, interpretations);
    if (outcome.last_periods.length > 0) results.replaceChildren(table(LAST_COLUMNS, outcome.last_periods));
    if (results.hasChildNodes()) {
      statusArea.append(element("p", "actions",
        by === "" && interpretations.length > 1 ? historyButton("Subscriber history", value) : "",
        saveButton("leases", parameters, request.signal)));
    } else if (by === "" && !interpretations.every(isAddressOrPrefix)) {
      statusArea.append(matchButton(value));
    }
    const subject = fields.history || timelineSubject(value, leases, interpretations);
    if (subject) openTimeline({ ...fields, history: subject });
  } catch (error) {
    if (!request.signal.aborted) statusArea.replaceChildren(errorNotice(error));
  } finally {
    if (running === request) progress.hidden = true;
  }
}

function showPlaceholder() {
  valueInput.placeholder = PLACEHOLDERS[keySelect.value];
}

function fillForm({ find, by }) {
  valueInput.value = find;
  keySelect.value = by;
  showPlaceholder();
}

function searchFromUrl() {
  const fields = readUrl();
  if (fields.find === "" || form.querySelector("fieldset").disabled) return;
  if (!Object.hasOwn(PLACEHOLDERS, fields.by)) fields.by = "";
  fillForm(fields);
  search(fields);
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  search({ find: valueInput.value.trim(), by: keySelect.value });
});
keySelect.addEventListener("change", showPlaceholder);
byId("search-cancel").addEventListener("click", () => {
  running.abort();
  statusArea.replaceChildren(notice("warn", "Search cancelled. The results are incomplete."));
  valueInput.focus();
});
addEventListener("hashchange", searchFromUrl);
// The browser may keep the page in memory for its Back button.
addEventListener("pagehide", () => {
  clear();
  fillForm({ find: "", by: "" });
  hasReadUrl = false;
});

export function showSearchAccess({ search: access }) {
  const denial = byId("search-denial");
  form.querySelector("fieldset").disabled = !access.allowed;
  denial.hidden = access.allowed;
  if (access.allowed) {
    if (!hasReadUrl) searchFromUrl();
    hasReadUrl = true;
    return;
  }
  clear();
  const httpsUrl = `https://${location.host}${location.pathname}${location.hash}`;
  update(denial, element("strong", "", "Search is off, and client identifiers are hidden. "), `${access.reason} `,
    access.needs_https ? link(httpsUrl, httpsUrl) : "");
}
