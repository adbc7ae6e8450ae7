# Configuration of a Bindery node. Every option is listed, commented out, with its default value
# or an example.
# Each option can also be set by a flag (--leasequery-data-timeout 30s) or an environment variable
# (BINDERY_LEASEQUERY_DATA_TIMEOUT=30s). Flags override variables, and variables override this file.
# Durations: 500ms, 30s, 5m, 24h, 7d. Sizes: 64KiB, 512MiB, 1GiB.
# To check a file without starting the node: bindery node --check --config FILE

# Name of the cluster, equal on all members. A data directory of another cluster is refused.
#cluster: bindery

# Name of this node. Must be one of the members.
#node: n1

# Directory for the Raft log and the store, readable only by its owner. If unset, bindery/NODE in
# the user's state directory.
# No default; an example:
#data: /var/lib/bindery

# Names and Raft addresses of the voters, used only at the first start. Host names are resolved on
# each connection. If unset, this node is the only member.
# No default; an example:
#members: { n1: "10.0.0.1:5471", n2: "10.0.0.2:5471", n3: "10.0.0.3:5471" }

# With an empty data directory, waits for bindery member add or replace instead of bootstrapping.
# members must list the running members and this node.
#join: false

# Allows api, raft and kea-ha to listen beyond loopback without TLS. Anyone who reaches these ports
# can then change the cluster's data.
#insecure: false

tls:
  # CA certificates of the cluster (PEM), from bindery cert ca. Together with cert and key, enables
  # mutual TLS. Changed TLS files are reloaded.
  # No default; an example:
  #ca: /etc/bindery/tls/ca.crt

  # Certificate of this node (PEM), issued for its node name by bindery cert node.
  # No default; an example:
  #cert: /etc/bindery/tls/n1.crt

  # Private key of the certificate (PEM, PKCS #8, unencrypted). Must not be readable by other users.
  # No default; an example:
  #key: /etc/bindery/tls/n1.key

  # Certificate revocation lists (PEM), from bindery cert ca or revoke. If unset, revocation is not
  # checked.
  # No default; an example:
  #crl: /etc/bindery/tls/ca.crl

raft:
  # Address for Raft traffic from the other members. If unset, this node's address in members, or
  # 127.0.0.1:5471.
  # No default; an example:
  #listen: "10.0.0.1:5471"

  # Time without a leader before an election starts; the actual wait is up to twice as long. Below a
  # few hundred milliseconds, a JVM or disk pause looks like a failed leader.
  #election-timeout: 1s

  # Flushes the store and truncates the Raft log each time the log grows by this size. A larger
  # value means fewer flushes but a longer replay at startup.
  #snapshot-log-bytes: 256MiB

  # Flushes the store and truncates the Raft log at least this often, if there are new entries.
  #snapshot-interval: 5m

  # Recent Raft log entries to keep, so that a member can catch up without a checkpoint. Their
  # average size is limited to 128KiB (8KiB at startup).
  #kept-entries: 2000

  # Free disk space below which the node warns, and leads only if no other member can. Set at least
  # raft.snapshot-log-bytes, or 0B to disable it.
  #free-space-min: 256MiB

api:
  # Address of the gRPC API, used by feeders and the bindery command.
  #listen: "127.0.0.1:5470"

http:
  # HTTP address for the status page (/), health checks (/livez, /readyz?verbose) and Prometheus
  # metrics (/metrics).
  #listen: "127.0.0.1:5472"

leasequery:
  # Address for bulk leasequery over TCP (RFC 5460). A port below 1024 requires
  # CAP_NET_BIND_SERVICE. With no configuration file, members or requestors, the default is
  # 127.0.0.1:547.
  #listen: "[::]:547"

  # Additional address for leasequery over TLS (without STARTTLS). Requires the tls section.
  # Requestors must be listed, and present a relay, viewer, operator or node certificate.
  # No default; an example:
  #tls-listen: "[::]:5473"

  # Address for leasequery over UDP (RFC 5007). It cannot be [::], because replies are sent from it.
  # Disabled if unset.
  # No default; an example:
  #udp-listen: "[2001:db8::547]:547"

  # Answers UDP queries that were forwarded by a relay. leasequery.requestors then checks only the
  # nearest relay, not the original requestor.
  #udp-relayed: false

  # Limit of concurrent UDP queries. Further queries are dropped, and the requestors retransmit
  # them.
  #udp-max-queries: 256

  # Limit of concurrent UDP queries from one address, unless its requestor entry sets max-queries.
  # Further queries are dropped.
  #udp-max-queries-per-requestor: 64

  # Maximum number of UDP datagrams per second from one address. Further datagrams are dropped.
  #udp-max-rate: 500

  # With linearizable, an answer includes every acknowledged update, or is refused. With bounded, a
  # node without a quorum answers from data up to max-staleness old.
  #reads: linearizable

  # Maximum age of the data for bounded reads, measured from the last successful read barrier
  # (quorum check).
  #max-staleness: 30s

  # How long a query waits for a quorum before it gets QueryTerminated. Keep it longer than a leader
  # election and shorter than the relays' timeout of 10s.
  #barrier-timeout: 5s

  # Time for a started query to arrive, and for the requestor to read least-progress, before a
  # disconnect (BULK_LQ_DATA_TIMEOUT, 300s in RFC 5460). Use at least 30s.
  #data-timeout: 30s

  # How long a connection may stay open with no query in progress.
  #idle-timeout: 300s

  # Maximum time to send one answer. A slower requestor is disconnected, so that it cannot hold a
  # snapshot of the store indefinitely.
  #max-answer-time: 10m

  # Data that a requestor must read per connection in each data-timeout. A larger value disconnects
  # slow requestors sooner.
  #least-progress: 64KiB

  # Memory for the answers of one connection; at least 198KiB per concurrent query. The total is
  # this value times max-connections.
  #output-memory: 1MiB

  # Number of connections that are answered at the same time (BULK_LQ_MAX_CONNS). Others wait for a
  # slot. Raise it if relays read slowly.
  #max-connections: 10

  # Number of connections from one address that are answered at the same time; others wait. Also
  # limits its subscriptions.
  #max-connections-per-requestor: 10

  # Number of connections that may be open beyond max-connections; further ones are closed. Set it
  # above all relays' connections together. 0 disables waiting.
  #max-waiting: 2000

  # How long after its arrival a query waits for a slot before it gets QueryTerminated. Keep it
  # below the relays' timeout, which is often 10s.
  #max-wait: 8s

  # Limit of concurrent queries on one connection; further queries wait in the socket. Each query
  # buffers up to three pages of its answer, within output-memory.
  #max-queries-per-connection: 4

  # Limit of concurrent queries from one address, across all its connections. Further queries wait.
  #max-queries-per-requestor: 16

  # Closes a connection after this many consecutive empty replies, to hinder guessing. Refusals do
  # not count. Relays that send one query per interface need a high limit.
  #max-empty-replies: unlimited

  # Which allowed requestors may use active leasequery (RFC 7653): none, those with tls, or any.
  # Subscriptions count against max-active, not max-connections.
  #active: none

  # Maximum number of active leasequery subscriptions. Further requestors are refused and must retry
  # later.
  #max-active: 100

  # Allows a requestor on leasequery.listen to switch to TLS (STARTTLS, RFC 7653). Requires
  # leasequery.tls-listen.
  #starttls: false

  # Hosts that may query; see docs/configure.md for an entry's keys. If unset, only this host may;
  # otherwise it must be listed too. Changes apply within seconds.
  # No default; an example:
  #requestors: [ "::1", "127.0.0.1", { from: "2001:db8:ff::1", query-types: [ 3 ] } ]

  # Trusted TCP proxies, such as HAProxy, which must send the requestor's address in a PROXY
  # protocol header. Other hosts must not. Changes apply within seconds.
  # No default; an example:
  #proxies: [ "2001:db8:ff::1" ]

  # How long a stopping node keeps serving, so that load balancers can notice. If unset, 5s with
  # leasequery.proxies, and otherwise 0s, which also ends running answers at once.
  # No default; an example:
  #stop-delay: 5s

  # Client options that are never returned, even if requested (RFC 5007 5). 47 hides all relay data;
  # single relay options cannot be hidden.
  # No default; an example:
  #sensitive-options: [ 39 ]

feed:
  # How long the cluster keeps ended and moved leases, for active leasequery and so that a late
  # update cannot restore a lease. After bootstrap, use `bindery settings set`.
  #retain-ended: 24h

  # How long a source may send nothing before it is considered silent. After bootstrap, use `bindery
  # settings set`.
  #source-silent-after: 15m

  # Share of a source's live leases that a full resync may remove without an operator's approval.
  # After bootstrap, use `bindery settings set`.
  #sweep-limit: 10%

kea-ha:
  # Address for Kea's HA lease updates. Not for production: while the node is frozen or unreachable,
  # Kea queues its updates in memory without limit. Disabled if unset.
  # No default; an example:
  #listen: "127.0.0.1:8765"

  # URL of Kea's HA listener: the server's own url under peers. For a pair, give both. Required with
  # kea-ha.listen.
  # No default; an example:
  #urls: [ "http://127.0.0.1:8005/" ]

  # Source name of this Kea server or pair. The feeder has the node's name.
  #source: kea

  # Kea configuration file to check and to import links from, at startup and after changes. If not
  # set, config-get is used.
  # No default; an example:
  #config: /etc/kea/kea-dhcp6.conf

  # Kea's control socket, for its configuration and grant count. If not set, config-get is sent to
  # the URL in kea-ha.urls, where Kea may refuse it.
  # No default; an example:
  #control-socket: /run/kea/kea6-ctrl-socket

  # Checks of Kea that may fail without a warning, such as store-extended-info.
  # No default; an example:
  #accept: [ store-extended-info ]

  # Whether responses to Kea wait for the commit: always, never, or auto. Auto waits if Kea's
  # configuration has wait-backup-ack or cannot be read. Waiting limits the update rate.
  #wait-for-commit: auto

  # Maximum time that a response to Kea waits for the commit (see kea-ha.wait-for-commit). Kea then
  # gets success anyway, and reconciliation repairs any missed update.
  #ack-within: 2s

  # Pause between reconciliations, which read all of Kea's leases to find expiries and
  # administrators' changes.
  #reconcile-every: 1h

  # Leases per page of a reconciliation. Kea serves no clients while it reads a page.
  #page: 1000

  # User name that Kea must send for HTTP basic authentication: the basic-auth-user of this peer in
  # Kea's configuration.
  # No default; an example:
  #user: kea1

  # File with the password that Kea must send for HTTP basic authentication.
  # No default; an example:
  #password-file: /etc/bindery/kea1.password

  # User name for HTTP basic authentication to Kea.
  # No default; an example:
  #kea-user: bindery

  # File with the password for HTTP basic authentication to Kea.
  # No default; an example:
  #kea-password-file: /etc/bindery/bindery.password

  # Certificate (PEM) that enables HTTPS on the listener for Kea. It is also sent as the client
  # certificate if Kea requests one.
  # No default; an example:
  #certificate: /etc/bindery/kea-ha.crt

  # Private key of the certificate for connections with Kea (PEM, PKCS #8, unencrypted).
  # No default; an example:
  #key: /etc/bindery/kea-ha.key

  # CA certificate (PEM). The listener for Kea then requires client certificates from it.
  # No default; an example:
  #client-authority: /etc/bindery/kea-ca.crt

  # CA certificate (PEM) for verifying Kea's certificate, which must match the https URL's host,
  # although Kea itself does not check host names.
  # No default; an example:
  #kea-authority: /etc/bindery/kea-ca.crt

store:
  # RocksDB's cache for data blocks, filters and indexes. Updates become many times slower if the
  # filters and indexes do not fit.
  #cache: 384MiB

  # Memory for RocksDB memtables (data not yet flushed to disk). A larger value means fewer flushes
  # but a longer replay at startup.
  #memtables: 64MiB

  # Time between background checks of the store's checksums, and of its hash against the other
  # members. The first is at most an hour after the start.
  #scrub-interval: 24h

log:
  # Format of log lines. Use json for log collectors.
  #format: text
