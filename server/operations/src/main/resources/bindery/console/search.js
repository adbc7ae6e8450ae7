// Runs the search form, and shows its progress and results.

import { badge, byId, detail, element, errorNotice, identifier, link, note, notice, smallButton, table, update, warningNotice } from "./dom.js";
import { dateTime, number, plural } from "./format.js";
import { ASSUMED_LINE, clientCell, endCell, leaseName, LOCATION_COLUMNS } from "./holder.js";
import { lookup, warnings } from "./lookup.js";
import { pushUrl, readUrl, replaceUrl } from "./search-url.js";
import { saveButton } from "./spreadsheet.js";
import { closeTimeline, openTimeline } from "./timeline.js";

const LIMIT_DEFAULT = 1_000;
const LIMIT_MAX = 10_000;
const KIND = /^(MAC |hardware |host )?\S+/;

const form = byId("search-form");
const valueInput = byId("search-value");
const keySelect = byId("search-key");
const hint = byId("search-hint");
const progress = byId("search-progress");
const statusArea = byId("search-status");
const results = byId("search-results");

// The keys are the values of the select element, and of "by" in the URL.
const HINTS = {
  "": hint.textContent,
  match: "Enter a part of a line, host name or MAC address. For a DUID or an IPv6 address, select Exact value.",
  relay: "Enter a relay-ID or link-address.",
};

let running = new AbortController();
let hasReadUrl = false;

function historyButton(text, subject) {
  const button = smallButton(text, () => {
    pushUrl({ ...readUrl(), history: subject });
    openTimeline();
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
  return `${readUrl().find} (as ${[...new Set(interpretations.map((text) => text.match(KIND)[0]))].join(", ")})`;
}

function showSummary({ summary, interpretations, matched, leases: { length: count }, last_periods: last }) {
  const sentence = last.length > 0 ? (...parts) => notice("accent", ...parts, " The last known one is below.") : note;
  // After a warning, an empty result does not prove that there is no such lease.
  const isUncertain = count === 0 && warnings(summary).length > 0;
  let found = count === 0 ? "No current lease" : plural(count, "lease");
  if (isUncertain) found = "No lease found";
  if (summary.truncated) found = `The first ${found}`;
  statusArea.replaceChildren(
    sentence(`${found} for `, element("bdi", "", describe(interpretations, matched)), ".",
      isUncertain ? " The data may be incomplete." : "",
      summary.truncated ? " The command bindery lease export lists all leases, and with --relay those of one relay." : ""),
    note("As of ", element("time", "", dateTime(summary.time)), " UTC."),
    ...warnings(summary).map(warningNotice));
}

const isAddressOrPrefix = (interpretation) => /^(address|prefix) /.test(interpretation);

function searchButton(text, fields) {
  return smallButton(text, () => {
    pushUrl(fields);
    searchFromUrl();
    valueInput.focus();
  });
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

function showResult(result, parameters) {
  const { find: value, by, limit } = readUrl();
  const { summary, interpretations, leases, last_periods: last } = result;
  showSummary(result);
  if (leases.length + last.length === 0) {
    results.replaceChildren();
    if (by === "" && !interpretations.every(isAddressOrPrefix)) {
      statusArea.append(element("p", "actions", searchButton("Search in lines, host names and MACs", { find: value, by: "match" })));
    }
    return;
  }
  results.replaceChildren(last.length > 0 ? table(LAST_COLUMNS, last) : table(COLUMNS, leases));
  statusArea.append(element("p", "actions",
    summary.truncated && limit < LIMIT_MAX ? searchButton(`Show up to ${number(LIMIT_MAX)}`, { find: value, by, limit: LIMIT_MAX }) : "",
    by === "" && interpretations.length > 1 ? historyButton("Subscriber history", value) : "",
    saveButton({
      endpoint: "leases", parameters, signal: running.signal, statusArea, rowsArea: results,
      showResult(saved) {
        showResult(saved, parameters);
        openTimeline();
      },
    })));
}

// Takes the fields of the URL.
async function search(fields) {
  clear();
  const request = new AbortController();
  running = request;
  const leases = [];
  const interpretations = [];
  showProgress();
  try {
    const parameters = { [fields.by || "any"]: fields.find, include_last: true, limit: fields.limit || LIMIT_DEFAULT };
    const outcome = await lookup("leases", parameters, request.signal, (message) => {
      interpretations.push(...message.interpretations);
      if (message.progress) showProgress(message.progress);
      leases.push(...message.leases);
      // A longer table takes too long to draw for each message.
      if (message.leases.length > 0 && leases.length < LIMIT_DEFAULT) results.replaceChildren(table(COLUMNS, leases));
    });
    showResult({ ...outcome, leases, interpretations }, parameters);
    replaceUrl({ ...fields, history: fields.history || timelineSubject(fields.find, leases, interpretations) });
    openTimeline();
  } catch (error) {
    if (error.cause?.history) {
      // The text has a time. Today's holder is not shown, because it could be mistaken for the answer.
      if (!fields.history) replaceUrl({ ...fields, history: error.cause.history, from: error.cause.at });
      openTimeline();
    } else if (!request.signal.aborted) {
      statusArea.replaceChildren(errorNotice(error));
    }
  } finally {
    if (running === request) progress.hidden = true;
  }
}

function showHint() {
  hint.textContent = HINTS[keySelect.value];
}

function fillForm({ find, by }) {
  valueInput.value = find;
  keySelect.value = by;
  showHint();
}

function searchFromUrl() {
  if (form.querySelector("fieldset").disabled) return;
  const fields = readUrl();
  if (!Object.hasOwn(HINTS, fields.by)) fields.by = "";
  fillForm(fields);
  if (fields.find === "") clear();
  else search(fields);
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  const fields = { find: valueInput.value.trim(), by: keySelect.value };
  const { find, by } = readUrl();
  if (fields.find === find && fields.by === by) replaceUrl(fields);
  else pushUrl(fields);
  search(fields);
});
keySelect.addEventListener("change", showHint);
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
