openapi: 3.1.0
info:
  title: Bindery lookup API
  version: "1"
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    Finds current and past DHCPv6 leases. Every node serves this API on its HTTP port. See http-api.md for examples.

    Read `result` first. `nobody` is certain, and `unknown` means that the cluster cannot tell.
    Both have status 200. No other status says anything about a lease.

    Later releases may add parameters, fields and `reason`, `end` or `error` values to version 1.
    They remove nothing, and add no value to `result` or `type`.

    Host names and line identifiers come from clients and relays. Escape them before you display them.
servers:
  - url: https://{node}:5472
    description: A cluster with TLS.
    variables:
      node: {default: n1.example.net}
  - url: http://localhost:5472
    description: A cluster without TLS answers only on the node's own host.
security:
  - certificate: []
  - {}

paths:
  /api/v1/leases:
    get:
      operationId: findLeases
      summary: Finds the current leases.
      description: Give exactly one of `q`, `remote_id`, `interface_id`, `subscriber_id`, `hostname`, `match` and `relay`.
      parameters:
        - $ref: "#/components/parameters/q"
        - $ref: "#/components/parameters/remote_id"
        - $ref: "#/components/parameters/interface_id"
        - $ref: "#/components/parameters/subscriber_id"
        - $ref: "#/components/parameters/hostname"
        - name: match
          in: query
          description: A part of a line identifier, host name or MAC address, in any letter case.
          schema: {type: string}
        - name: relay
          in: query
          description: A relay-ID, or a relay's link-address.
          schema: {type: string}
        - name: expired
          in: query
          description: Also returns expired leases that are still stored.
          schema: {type: boolean, default: false}
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The search has ended.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Leases"}
        "400": {$ref: "#/components/responses/Invalid"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/TimedOut"}
        default: {$ref: "#/components/responses/OtherError"}

  /api/v1/history:
    get:
      operationId: getHistory
      summary: Reports who held an address or prefix, or which leases a subscriber held.
      description: |
        Give exactly one of `q`, `remote_id`, `interface_id`, `subscriber_id` and `hostname`.
        A time needs a zone, such as `2026-03-17T14:00:05Z`. It can also be `now`, `5m ago`, or `@` and Unix seconds.
        A time without seconds is that whole minute. Encode the plus sign of an offset as `%2B`.
        If the feeders have not yet confirmed the time, the request waits for up to 15 s.
      parameters:
        - $ref: "#/components/parameters/q"
        - $ref: "#/components/parameters/remote_id"
        - $ref: "#/components/parameters/interface_id"
        - $ref: "#/components/parameters/subscriber_id"
        - $ref: "#/components/parameters/hostname"
        - name: at
          in: query
          description: One time. It cannot be combined with `from` or `to`.
          schema: {type: string}
        - name: from
          in: query
          description: The start of a range. The default is the time of the oldest records.
          schema: {type: string}
        - name: to
          in: query
          description: The end of a range, inclusive. The default is the last second that the feeders have confirmed.
          schema: {type: string}
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: The lookup has ended.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/History"}
        "400": {$ref: "#/components/responses/Invalid"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/TimedOut"}
        default: {$ref: "#/components/responses/OtherError"}

components:
  securitySchemes:
    certificate:
      type: mutualTLS
      description: A viewer or operator certificate from `bindery cert client`.

  parameters:
    q:
      name: q
      in: query
      description: |
        A whole address, prefix, DUID, MAC address, line identifier or host name. Every possible reading is searched.
        For the history, it can include the time, or be a log line with one IPv6 address and one time.
      schema: {type: string}
    remote_id:
      name: remote_id
      in: query
      description: A remote-ID (option 37) as text or hexadecimal, optionally after an enterprise number and a colon.
      schema: {type: string}
    interface_id:
      name: interface_id
      in: query
      description: An interface-id (option 18) as text or hexadecimal.
      schema: {type: string}
    subscriber_id:
      name: subscriber_id
      in: query
      description: A subscriber-id (option 38) as text or hexadecimal.
      schema: {type: string}
    hostname:
      name: hostname
      in: query
      description: A host name or its first label, in any letter case.
      schema: {type: string}
    limit:
      name: limit
      in: query
      description: The maximum number of leases or periods. The history of an address or prefix always has up to 10,000.
      schema: {type: integer, minimum: 1, maximum: 10000, default: 1000}

  responses:
    Invalid:
      description: A parameter is unknown, repeated, empty or invalid.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Forbidden:
      description: The sender may not read leases.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Unavailable:
      description: The node has no quorum or is busy. Try another node. The body is text while the node starts, or has too many requests.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
        text/plain:
          schema: {type: string}
    TimedOut:
      description: The lookup did not end within 10 minutes.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    OtherError:
      description: Any other failure.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
        text/plain:
          schema: {type: string}

  schemas:
    Leases:
      type: object
      allOf:
        - $ref: "#/components/schemas/ReplyFields"
      required: [result, leases]
      properties:
        result:
          description: |
            `found`: there is at least one lease. `nobody`: it is certain that no such lease exists now.
            `unknown`: none was found, but leases may be missing, and `warnings` says why.
          type: string
          enum: [found, nobody, unknown]
        leases:
          type: array
          items: {$ref: "#/components/schemas/Lease"}

    History:
      type: object
      allOf:
        - $ref: "#/components/schemas/ReplyFields"
      required: [result, sole_holder, from, until, timeline]
      properties:
        result:
          description: |
            `held`: a holder is certain for at least part of the time. `nobody`: it is certain that there was no lease
            during the whole time. `unknown`: no holder is certain, and all or part of the time is unknown.
          type: string
          enum: [held, nobody, unknown]
        sole_holder:
          description: The client's DUID, if it is certain that this client and no other was the holder during the whole time. Otherwise null.
          type: [string, "null"]
        from:
          description: The first second of the time that was asked about.
          type: string
          format: date-time
        until:
          description: The last second of that time.
          type: string
          format: date-time
        timeline:
          description: Oldest first. Unless the reply is truncated, it covers every second. A held period can overlap an unknown time.
          type: array
          items:
            oneOf:
              - $ref: "#/components/schemas/Held"
              - $ref: "#/components/schemas/Nobody"
              - $ref: "#/components/schemas/Unknown"

    ReplyFields:
      type: object
      required: [complete, truncated, warnings, searched, matched, node, time]
      properties:
        complete:
          description: False if the reply is truncated, leases may be missing, or a part of the time is unknown.
          type: boolean
        truncated:
          description: True if there are more results than the limit, or than fit into the memory for one reply.
          type: boolean
        warnings:
          description: Sentences for people. Their wording can change.
          type: array
          items: {type: string}
        searched:
          description: Each way in which the value was read, for people.
          type: array
          items: {type: string}
        matched:
          description: Those of `searched` that matched a lease.
          type: array
          items: {type: string}
        node:
          description: The node that answered.
          type: string
        time:
          description: The cluster's time at the lookup.
          type: string
          format: date-time

    LeaseFields:
      description: Identifies a lease, its client and its line. An unknown value is an empty string or array.
      type: object
      required:
        [lease, kind, client, hardware_address, hostname, link, link_address, relay_ids, remote_ids, interface_ids,
         subscriber_ids, modem_address, sources]
      properties:
        lease:
          description: An address, or a delegated prefix with its length.
          type: string
        kind: {type: string, enum: [address, prefix]}
        client:
          description: The client's DUID in hexadecimal.
          type: string
        hardware_address: {type: string}
        hostname: {type: string}
        link:
          description: The name of the link.
          type: string
        link_address: {type: string}
        relay_ids: {type: array, items: {type: string}}
        remote_ids: {type: array, items: {type: string}}
        interface_ids: {type: array, items: {type: string}}
        subscriber_ids: {type: array, items: {type: string}}
        modem_address:
          description: The MAC address of the client's cable modem.
          type: string
        sources:
          description: The sources that reported the lease.
          type: array
          items: {type: string}

    Lease:
      type: object
      allOf:
        - $ref: "#/components/schemas/LeaseFields"
      required: [iaid, cltt, preferred_until, valid_until, expired, registered, next_hop]
      properties:
        iaid: {type: integer, format: int64}
        cltt:
          description: The time of the client's last exchange about this lease.
          type: string
          format: date-time
        preferred_until:
          description: Null for an infinite lifetime.
          type: [string, "null"]
          format: date-time
        valid_until:
          description: Null for an infinite lifetime.
          type: [string, "null"]
          format: date-time
        expired: {type: boolean}
        registered:
          description: True if the client chose this address itself, and only registered it (RFC 9686).
          type: boolean
        next_hop: {$ref: "#/components/schemas/NextHop"}

    NextHop:
      type: object
      required: [address, reason, description]
      properties:
        address:
          description: The next hop for the router on the client's link. Null if the lease has none.
          type: [string, "null"]
        reason:
          description: |
            With an address: `relay_data`, `leased_address` or `uncertain_address`.
            Without one: `no_relay_data`, `invalid_peer`, `on_link`, `expired` or `registered`.
          type: string
        description:
          description: The reason, for people.
          type: string

    Held:
      description: A period in which one client held one lease. It can extend beyond the time that was asked about.
      type: object
      allOf:
        - $ref: "#/components/schemas/LeaseFields"
      required: [type, from, until, may_start_earlier, may_end_earlier, end, uncertain, line_assumed]
      properties:
        type: {type: string, const: held}
        from: {type: string, format: date-time}
        until:
          description: Inclusive. If the lease is still held, the time at which it expires, or null if it never does.
          type: [string, "null"]
          format: date-time
        may_start_earlier: {type: boolean}
        may_end_earlier: {type: boolean}
        end:
          description: |
            `still_held`, `released`, `declined`, `ended`, `expired`, `reassigned`, `moved`, `updated`, `rehomed`,
            `removed`, `swept` or `source_removed`.
          type: string
        uncertain:
          description: True if this is only the last known holder, and another client may have held the lease.
          type: boolean
        line_assumed:
          description: True if the server reported no line, so that this is the client's last known one.
          type: boolean

    Nobody:
      description: A time in which there certainly was no lease. Both ends are inclusive.
      type: object
      required: [type, from, until]
      properties:
        type: {type: string, const: nobody}
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}

    Unknown:
      description: A time for which the cluster does not know the holder. Both ends are inclusive.
      type: object
      required: [type, from, until, reason, source, description]
      properties:
        type: {type: string, const: unknown}
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        reason:
          description: |
            `before_records`, `past_retention`, `lost_in_restore`, `source_silent`, `source_gap`, `future`, `source_not_fed`,
            `no_live_feeder`, `no_source`, `not_confirmed`, `end_unknown`, `late_update` or `no_relay_data`.
          type: string
        source:
          description: The source's name, if the reason concerns one source. Otherwise empty.
          type: string
        description:
          description: The reason, for people.
          type: string

    Error:
      type: object
      required: [error, message]
      properties:
        error:
          description: "`invalid`, `forbidden`, `no_such_path`, `unavailable`, `busy` or `timed_out`."
          type: string
        message:
          description: What is wrong and what to do, for people.
          type: string
