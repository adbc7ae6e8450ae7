// Shows the relays and each requestor's last query. Without access to lease data, it shows only the
// relay-IDs from the node's status.

import { badge, byId, detail, element, identifier, link, note, table, update, warningNotice } from "./dom.js";
import { dateTime, number, plural } from "./format.js";
import { lookup } from "./lookup.js";
import { searchUrl } from "./search-url.js";

const INTERVAL_MILLIS = 30000;
const TIMEOUT_MILLIS = 600000; // the node may have to scan all bindings
const ROWS_MAX = 20;
const SEPARATED_HEX = /^([\da-f]{2}[:-])+[\da-f]{0,2}$|^([\da-f]{4}\.)+[\da-f]{0,4}$/;
// An empty answer is complete, but a router that has replaced another gets no routes from it.
const OUTCOME_TONES = { answered: "good", empty: "neutral" };

let isSearchAllowed = false;

// The search form follows the URL. Its results are further up, so the focus moves there.
function leasesLink(relay) {
  if (!isSearchAllowed) return identifier(relay);
  const anchor = link(searchUrl({ find: relay, by: "relay" }), identifier(relay));
  anchor.title = "Show the leases of this relay";
  anchor.addEventListener("click", () => byId("search-title").focus());
  return anchor;
}

const RELAY_COLUMNS = [
  {
    title: "Relay",
    cell: ({ relay_id: id, link_address: address }) => (id ? leasesLink(id) : ["Link-address ", leasesLink(address)]),
  },
  { title: "Bindings", isNumeric: true, cell: (relay) => number(relay.bindings) },
];

const QUERY_COLUMNS = [
  { title: "Requestor", cell: (query) => identifier(query.requestor) },
  { title: "Query", cell: (query) => query.query.split(" ").flatMap((word) => [identifier(word), " "]) },
  {
    title: "Outcome",
    cell: (query) => [
      badge(OUTCOME_TONES[query.outcome] ?? "bad", query.outcome.replace("_", " ")),
      query.status ? detail(query.status) : "",
      query.refused_links.length > 0 ? detail(`Refused links (NotConfigured): ${query.refused_links.join(", ")}`) : "",
    ],
  },
  { title: "Ended (UTC)", cell: (query) => element("time", "", dateTime(query.end_millis / 1000)) },
  { title: "Node", cell: (query) => `${query.node}, ${query.transport.toUpperCase()}` },
  { title: "Bindings", isNumeric: true, cell: (query) => number(query.bindings) },
  { title: "Duration", isNumeric: true, cell: (query) => `${number(query.duration_millis)} ms` },
];

// Returns a function that shows a summary and items in a section that has a filter input.
function filteredTable(section, columns) {
  const filter = section.querySelector("input");
  let items = [];
  let notices = [];
  let shownTexts; // of the items; computed at the first use of the filter

  function matchingItems() {
    const text = filter.value.trim().toLowerCase();
    if (text === "") return items;
    shownTexts ??= [...table(columns, items).tBodies[0].rows]
      .map((row) => [...row.cells].map((cell) => cell.textContent.trim()).join(" ").toLowerCase());
    const digits = SEPARATED_HEX.test(text) ? text.replace(/[:.-]/g, "") : text;
    return items.filter((_, index) => shownTexts[index].includes(text) || shownTexts[index].includes(digits));
  }

  function render() {
    const matches = matchingItems();
    update(section.querySelector(".content"),
      ...notices.map(warningNotice),
      matches.length > 0 ? table(columns, matches.slice(0, ROWS_MAX)) : "",
      matches.length === 0 && items.length > 0 ? note("Nothing matches the filter.") : "",
      matches.length > ROWS_MAX ? note(`Showing ${ROWS_MAX} of ${number(matches.length)}. Filter to see others.`) : "");
  }

  filter.addEventListener("input", render);
  return (summary, newItems, newNotices = []) => {
    update(section.querySelector(".note"), summary);
    items = newItems;
    shownTexts = undefined;
    notices = newNotices;
    render();
  };
}

const showRelayTable = filteredTable(byId("relays"), RELAY_COLUMNS);
const showQueryTable = filteredTable(byId("queries"), QUERY_COLUMNS);

let nextRefresh = 0;

function showCensus(status, queriesSummary) {
  showRelayTable(status.bindings_counted ? `${plural(status.relays_count, "relay")} with a relay-ID.` : "Counting.",
    status.relays.map((relay) => ({ relay_id: relay.name, bindings: relay.bindings })));
  showQueryTable(queriesSummary, []);
}

async function refresh(status) {
  nextRefresh = Infinity;
  try {
    const list = await lookup("relays", { allow_cached: true }, AbortSignal.timeout(TIMEOUT_MILLIS));
    showRelayTable(`${plural(list.summary.results, "relay")}, counted at ${dateTime(list.summary.time)} UTC.`,
      list.relays);
    showQueryTable(`${plural(list.last_queries.length, "requestor")}. Refreshed every ${INTERVAL_MILLIS / 1000} s.`,
      list.last_queries,
      list.unreachable_nodes.map(({ node, reason }) => `the queries on ${node} are missing: ${reason}`));
  } catch (error) {
    showCensus(status, `Cannot list the queries: ${error.message}`);
  } finally {
    nextRefresh = performance.now() + INTERVAL_MILLIS;
  }
}

function relayDataNote({ bindings_counted: isCounted, leases_without_relay_data: count }) {
  if (!isCounted) return "";
  if (count === 0) return "No live lease lacks relay data.";
  return `${plural(count, "live lease")} without relay data. Such a lease may have no next hop, and no known line or relay.`;
}

export function showRelays(status) {
  update(byId("relay-data"), relayDataNote(status));
  isSearchAllowed = status.search.allowed;
  if (!isSearchAllowed) {
    showCensus(status, "Hidden while search is off, because queries can name clients.");
    nextRefresh = 0;
  } else if (!document.hidden && performance.now() >= nextRefresh) {
    if (nextRefresh === 0) showCensus(status, "Loading.");
    refresh(status);
  }
}
