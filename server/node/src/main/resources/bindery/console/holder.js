// Defines the table cells that describe a lease, its client and its location.

import { detail, element, identifier } from "./dom.js";

// A line break inside a prefix length would be misleading, so wide screens keep a lease on one line.
export const leaseName = (text) => element("span", "id lease", text);

function labelled(label, values) {
  return [values].flat().filter(Boolean).map((value) => detail(`${label} `, identifier(value)));
}

// Here and below, an item without a holder gets an empty cell.
export const clientCell = ({ holder }) => (!holder ? [] : [
  identifier(holder.client),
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
