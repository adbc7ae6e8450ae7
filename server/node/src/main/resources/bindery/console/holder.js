// Defines the table columns that describe a lease, its client and its location.

import { detail, element, identifier } from "./dom.js";

// A line break inside a prefix length would be misleading, so wide screens keep a lease on one line.
export const leaseName = (text) => element("span", "id lease", text);

function labelled(label, values) {
  return [values].flat().filter(Boolean).map((value) => detail(`${label} `, identifier(value)));
}

// Items without a holder get empty cells.
export const HOLDER_COLUMNS = [
  {
    title: "Client",
    cell: ({ holder }) => (!holder ? [] : [
      identifier(holder.client),
      ...labelled("MAC", holder.hardware_address),
      ...labelled("Host name", holder.hostname),
    ]),
  },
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
    ]),
  },
];
