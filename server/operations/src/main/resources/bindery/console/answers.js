// Shows the leasequery answers that this node is sending.

import { byId, identifier, note, table, update } from "./dom.js";
import { bytes, duration, number } from "./format.js";

// The total is an estimate: it comes from an earlier count that includes ended bindings.
function progress(answer) {
  const sent = number(answer.bindings);
  if (answer.bindings_about < answer.bindings) return sent; // the total is unknown or outdated
  const share = `${sent} of about ${number(answer.bindings_about)}`;
  if (answer.bindings === 0) return share;
  const millisLeft = (answer.millis * (answer.bindings_about - answer.bindings)) / answer.bindings;
  return `${share}, about ${duration(millisLeft)} left`;
}

const rate = (answer) => `${bytes((answer.octets * 1000) / Math.max(1, answer.millis))}/s`;

const COLUMNS = [
  { title: "Requestor", cell: (answer) => identifier(answer.from) },
  { title: "Query", cell: (answer) => identifier(answer.what) },
  { title: "Duration", isNumeric: true, cell: (answer) => duration(answer.millis) },
  { title: "Sent", isNumeric: true, cell: (answer) => bytes(answer.octets) },
  { title: "Rate", isNumeric: true, cell: rate },
  { title: "Bindings", isNumeric: true, cell: progress },
];

export function showAnswers(status) {
  const isPartial = status.answers_count > status.answers.length;
  update(byId("running").querySelector(".content"),
    status.answers.length === 0 ? note("None.") : table(COLUMNS, status.answers),
    isPartial ? note(`Showing the oldest ${status.answers.length} of ${number(status.answers_count)}.`) : "");
}
