// Defines the table cells that describe a lease, its client and its location.

import { detail, element, identifier } from "./dom.js";
import { dateTime } from "./format.js";

const ENDINGS = {
  STILL_HELD: "still held",
  RELEASED: "released",
  DECLINED: "declined",
  EXPIRED: "expired",
  REMOVED: "deleted by the server",
  REASSIGNED: "assigned to another client",
  MOVED: "the client moved",
  UPDATED: "MAC, host name, relay data or sources changed",
  REHOMED: "moved by a link change",
  SWEPT: "missing from a resync",
  SOURCE_REMOVED: "its source was removed",
};

const UUID_DUID_DIGITS = 36;

export const ASSUMED_LINE = "The server reported no line. The last known one is shown.";

// Says when and why a period ended.
export function endCell(period) {
  const ending = ENDINGS[period.end] ?? "ended";
  if (period.end === "STILL_HELD") return ending;
  return [element("time", "", dateTime(period.until)), detail(period.may_end_earlier ? `or earlier, ${ending}` : ending)];
}

export const leaseName = (text) => element("span", "lease", identifier(text));

function labelled(label, values) {
  return [values].flat().filter(Boolean).map((value) => detail(`${label} `, identifier(value)));
}

// Here and below, an item without a holder gets an empty cell.
export const clientCell = ({ holder }) => (!holder ? [] : [
  element("span", holder.client.length <= UUID_DUID_DIGITS ? "duid" : "", identifier(holder.client)),
  ...labelled("MAC", holder.hardware_address),
  ...labelled("Host name", holder.hostname),
]);

export const LOCATION_COLUMNS = [
  {
    title: "Link and relay",
    cell: ({ holder }) => (!holder ? [] : [
      holder.link || "no link",
      ...labelled("Link-address", holder.link_address),
      ...labelled("Relay-ID", holder.relay_ids),
    ]),
  },
  {
    title: "Access line",
    cell: ({ holder }) => (!holder ? [] : [
      ...labelled("Remote-ID", holder.remote_ids),
      ...labelled("Interface-id", holder.interface_ids),
      ...labelled("Subscriber-id", holder.subscriber_ids),
      ...labelled("Modem", holder.modem_address),
    ]),
  },
];
