# Configuration of a Bindery node. Every option is listed, commented out, with its default value
# or an example.
# Each option can also be set by a flag (--leasequery-data-timeout 30s) or an environment variable
# (BINDERY_LEASEQUERY_DATA_TIMEOUT=30s). Flags override variables, and variables override this file.
# Durations: 500ms, 30s, 5m, 24h, 7d. Sizes: 64KiB, 512MiB, 1GiB.
# To check a file without starting the node: bindery node --check --config FILE

# Name of the cluster. Must be the same on all members. A data directory of another cluster is
# refused.
#cluster: bindery

# Name of this node. Must be one of the members.
#node: n1

# Data directory for the Raft log and the store, readable only by its owner. If unset, bindery/NODE
# in the user's state directory. An existing member cannot start with an empty directory, because a
# voter that lost its disk must not vote again.
# No default; an example:
#data: /var/lib/bindery

# Names and Raft addresses of the voting members. Used only at the first start; afterwards the
# member list stored in the cluster applies. Host names are resolved on each connection. If unset,
# this node is the only member.
# No default; an example:
#members: { n1: "10.0.0.1:5471", n2: "10.0.0.2:5471", n3: "10.0.0.3:5471" }

# Allows api and raft to listen on non-loopback addresses without TLS. Admits every user of this
# host. Anyone who can reach these ports can change the cluster's data, so use it only on a closed
# network. With the tls section, api and raft do not need it.
#insecure: false

tls:
  # CA certificate of the cluster (PEM); may contain several during a CA rotation. With ca, cert and
  # key set, api, raft and leasequery.tls-listen use TLS and require a client certificate from this
  # CA. bindery cert creates the files. All files in this section are reloaded when they change.
  # No default; an example:
  #ca: /etc/bindery/tls/ca.crt

  # Certificate of this node (PEM), issued for its node name by bindery cert node.
  # No default; an example:
  #cert: /etc/bindery/tls/n1.crt

  # Private key of the certificate (PEM, PKCS #8, unencrypted). Must not be readable by other users.
  # No default; an example:
  #key: /etc/bindery/tls/n1.key

  # Certificate revocation list (X.509 CRL, PEM), written by bindery cert ca and bindery cert
  # revoke. For several CAs, concatenate their CRLs. Revoked certificates are refused, even on open
  # connections. If unset, the file of tls.ca with the extension .crl is used if it fits.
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

  # Number of recent entries that the Raft log keeps, so that a member that was down briefly can
  # catch up without a checkpoint. Their total size is limited to this number times 128KiB, or at
  # startup to this number times 8KiB.
  #kept-entries: 2000

  # Minimum free disk space for the data directory. Below it, the node warns and leads only if no
  # other member can. It exits when the disk is full. 0B disables the minimum. Set it to at least
  # raft.snapshot-log-bytes, because the log grows by that much.
  #free-space-min: 256MiB

api:
  # Address of the gRPC API, used by feeders and the bindery command.
  #listen: "127.0.0.1:5470"

http:
  # HTTP address for the console (/), health checks (/livez, /queryz, /readyz?verbose) and
  # Prometheus metrics (/metrics).
  #listen: "127.0.0.1:5472"

leasequery:
  # Address for bulk leasequery over TCP (RFC 5460). A port below 1024 requires
  # CAP_NET_BIND_SERVICE. With no configuration file, members or requestors, the default is
  # 127.0.0.1:547.
  #listen: "[::]:547"

  # Additional address for leasequery over TLS (without STARTTLS). A requestor must be listed in
  # leasequery.requestors and present a relay, viewer, operator or node certificate signed by
  # tls.ca. Requires the tls section. Disabled if unset.
  # No default; an example:
  #tls-listen: "[::]:5473"

  # Address for leasequery over UDP (RFC 5007: by address or client ID). Must be a specific address
  # of this host, not [::], because replies are sent from it. Disabled if unset.
  # No default; an example:
  #udp-listen: "[2001:db8::547]:547"

  # Answers UDP queries that were forwarded by a relay. leasequery.requestors then checks only the
  # nearest relay, not the original requestor.
  #udp-relayed: false

  # Maximum number of concurrent UDP queries. Further queries are dropped, and the requestors
  # retransmit them.
  #udp-max-queries: 256

  # Maximum number of concurrent UDP queries from one address, unless its requestor entry sets
  # max-queries. Further queries are dropped.
  #udp-max-queries-per-requestor: 64

  # Maximum number of UDP datagrams per second from one address. Further datagrams are dropped.
  #udp-max-rate: 500

  # Read consistency. linearizable: an answer includes every update acknowledged before the query,
  # or the query is refused. bounded: without a quorum, the node answers from local data up to
  # max-staleness old, and logs this.
  #reads: linearizable

  # Maximum age of the data for bounded reads, measured from the last successful read barrier
  # (quorum check).
  #max-staleness: 30s

  # How long a query waits for a quorum before it gets QueryTerminated. Keep it longer than a leader
  # election and shorter than the relays' timeout of 10s.
  #barrier-timeout: 5s

  # BULK_LQ_DATA_TIMEOUT. The connection is closed if a query takes longer to arrive after its first
  # octet, or if the requestor reads less than least-progress in this time. RFC 5460 5.6 specifies
  # 300s; less than 30s is not recommended.
  #data-timeout: 30s

  # How long a connection may stay open with no query in progress.
  #idle-timeout: 300s

  # Maximum time to send one answer. A slower requestor is disconnected, so that it cannot hold a
  # snapshot of the store indefinitely.
  #max-answer-time: 10m

  # Minimum amount of data that a requestor must read per connection in each data-timeout. A larger
  # value disconnects slow requestors sooner.
  #least-progress: 64KiB

  # Memory for the answers of one connection; at least 198KiB per concurrent query. The total is
  # this value times max-connections.
  #output-memory: 1MiB

  # BULK_LQ_MAX_CONNS: the number of connections that are answered at the same time. Others wait for
  # a slot (see max-waiting). A connection holds a slot only while an answer is sent. Raise the
  # number if relays read slowly.
  #max-connections: 10

  # Number of connections from one address that are answered at the same time; others wait. Also
  # limits the address's active leasequery subscriptions. All requestor limits apply per address,
  # even within a listed prefix.
  #max-connections-per-requestor: 10

  # Number of connections that may be open beyond max-connections; further ones are closed
  # immediately. One address may use a quarter of them. While more than max-connections are open,
  # the longest-idle ones are closed after 5s without a query. Set it above the total number of
  # connections from all relays. 0 disables waiting.
  #max-waiting: 2000

  # How long after its arrival a query waits for a slot before it gets QueryTerminated. Keep it
  # below the relays' timeout, which is often 10s.
  #max-wait: 8s

  # Maximum number of concurrent queries on one connection; further queries wait in the socket. Each
  # query buffers up to three pages of its answer, within output-memory.
  #max-queries-per-connection: 4

  # Maximum number of concurrent queries from one address, across all its connections. Further
  # queries wait.
  #max-queries-per-requestor: 16

  # Closes a connection after this many consecutive empty replies, to hinder guessing of addresses
  # and IDs. Refusals do not count. Relays that send one query per interface need a high limit.
  #max-empty-replies: unlimited

  # Who may use active leasequery (RFC 7653) to stay connected and receive each change. none:
  # disabled. tls: requestors that use TLS. any: all allowed requestors. Subscriptions count against
  # max-active, not max-connections.
  #active: none

  # Maximum number of active leasequery subscriptions. Further requestors are refused and must retry
  # later.
  #max-active: 100

  # Allows a requestor on leasequery.listen to switch to TLS (STARTTLS, RFC 7653). Requires
  # leasequery.tls-listen.
  #starttls: false

  # Addresses or prefixes that may send queries; the longest matching prefix applies. If unset, only
  # this host may query; if set, this host must be listed too. Besides the key "from", an entry may
  # set query-types (1..5), links (names), relay-ids (allows only queries for these), hidden-options
  # (option codes to omit), always-send (option codes to send even if not requested; by default
  # [47], the relay data), server-ids (DUIDs of other servers that queries may name),
  # max-connections, max-queries, data-timeout and active (false denies active leasequery). Changes
  # to this list in the file apply within seconds, without a restart.
  # No default; an example:
  #requestors: [ "::1", "127.0.0.1", { from: "2001:db8:ff::1", query-types: [ 3 ] } ]

  # Addresses or prefixes of TCP proxies such as HAProxy. They must send a PROXY protocol header
  # (version 1 or 2), and other hosts must not. leasequery.requestors, the limits and the logs then
  # use the address in the header, so list only hosts that you trust. Changes to this list in the
  # file apply within seconds, without a restart.
  # No default; an example:
  #proxies: [ "2001:db8:ff::1" ]

  # How long a stopping node keeps serving after /queryz and /readyz start to fail, so that load
  # balancers can notice. Running answers then get up to 15s to finish. With 0s, they get
  # QueryTerminated at once. If unset, 5s if leasequery.proxies is set, and otherwise 0s.
  # No default; an example:
  #stop-delay: 5s

  # Codes of client options that are never returned, even if requested (RFC 5007 5). 47 hides all
  # relay data; single relay options cannot be hidden. If unset, any stored option is returned on
  # request.
  # No default; an example:
  #sensitive-options: [ 39 ]

feed:
  # How long the cluster keeps ended and moved leases, for active leasequery and so that a late
  # update cannot restore a lease. Used only at cluster bootstrap; change it later with `bindery
  # settings set`.
  #retain-ended: 24h

  # How long the cluster keeps who held each lease. If unset, it equals retain-ended. Used only at
  # cluster bootstrap; change it later with `bindery settings set`.
  # No default; an example:
  #retain-history: 90d

  # How long a source may send nothing before it is considered silent. Used only at cluster
  # bootstrap; change it later with `bindery settings set`.
  #source-silent-after: 15m

  # A resync needs approval to remove more than this share of a source's live leases and more than
  # 1,000, or more than half of them and more than 20. So without approval, a source with up to
  # 2,000 leases can lose half, and one with up to 20 can lose all but one. An import can remove
  # that one too. Used only at cluster bootstrap; change it later with `bindery settings set`.
  #sweep-limit: 10%

store:
  # Size of the RocksDB cache for data blocks, filters and indexes. Updates become many times slower
  # if the filters and indexes do not fit.
  #cache: 384MiB

  # Memory for RocksDB memtables (data not yet flushed to disk). A larger value means fewer flushes
  # but a longer replay at startup.
  #memtables: 64MiB

  # Time between background checks of the store's checksums, and of its hash against the other
  # members. The first is at most an hour after the start.
  #scrub-interval: 24h

log:
  # Log format. text: one readable line per event. json: one JSON object per line, for log
  # collectors.
  #format: text
