# Configuration of a Bindery node. Every option is here, commented out, with its default, or
# with an example where it says so.
# An option may also be given as a flag (--leasequery-data-timeout 30s) or in the environment
# (BINDERY_LEASEQUERY_DATA_TIMEOUT=30s); the flag wins over the environment, that over this file.
# Durations: 500ms, 30s, 5m, 24h, 7d. Sizes: 64KiB, 512MiB, 1GiB.
# Check a file without starting: bindery node --check --config FILE

# The cluster's name. All members must agree; a data folder of another cluster is refused.
#cluster: bindery

# This node's name, one of the members.
#node: n1

# The folder of the Raft log and the rows, readable by its owner alone. Without one: a folder of the
# node's name below bindery in the user's state folder. An empty folder under a name that the
# cluster already knows is refused, since a voter that lost its disk must not vote again.
# No default; an example:
#data: /var/lib/bindery

# The voters' Raft addresses by name, for the first start; afterwards the cluster's own record
# rules. A host may be a name; it is looked up at each connection. Without any: this node alone.
# No default; an example:
#members: { n1: "10.0.0.1:5471", n2: "10.0.0.2:5471", n3: "10.0.0.3:5471" }

# Whether this node, as long as its data folder is empty, waits to be added to a running cluster
# (bindery member add, or replace) instead of founding one. The members are those of that cluster
# then, and this node.
#join: false

# Whether api, raft and kea-ha may listen beyond loopback without TLS. Whoever reaches them can
# rewrite a network with one put of a link: a closed network only. With the section tls it is not
# needed.
#insecure: false

tls:
  # The authority of this cluster (PEM), or several one after the other while one takes the other's
  # place. With ca, cert and key, api, raft and leasequery.tls-listen speak TLS, and take only who
  # has a certificate of it; bindery cert makes all of them. All files of this section are read
  # again when they change.
  # No default; an example:
  #ca: /etc/bindery/tls/ca.crt

  # This node's certificate (PEM), which must name it (bindery cert node).
  # No default; an example:
  #cert: /etc/bindery/tls/n1.crt

  # The certificate's key (PEM, PKCS #8, without a password), which no other user may read.
  # No default; an example:
  #key: /etc/bindery/tls/n1.key

  # The list of certificates that the authority has revoked (X.509 CRL, PEM); of several authorities
  # one list after the other. bindery cert ca and bindery cert revoke write it. Whoever is on it is
  # refused, also on a connection that is open. Without one nobody is revoked.
  # No default; an example:
  #crl: /etc/bindery/tls/ca.crl

raft:
  # Where the other members reach this one. Without one: this node's address among the members, or
  # 127.0.0.1:5471.
  # No default; an example:
  #listen: "10.0.0.1:5471"

  # How long without a leader before an election, up to twice that is waited. Below a few hundred
  # milliseconds a pause of the JVM or the disk looks like a dead leader.
  #election-timeout: 1s

  # Rows are flushed and the log is cut when it has grown by that much. Larger: fewer flushes, a
  # longer replay at start.
  #snapshot-log-bytes: 256MiB

  # Rows are flushed and the log is cut at least that often, 1s or more, if there is anything new.
  #snapshot-interval: 5m

  # How many entries the log keeps, counted from its end, so that a member that was away briefly
  # needs no checkpoint. The kept entries are limited to this number times 128KiB, and at a start to
  # this number times 8KiB.
  #kept-entries: 2000

  # With less room left where the data folder is, this node warns, and leads only if the others
  # cannot; when none is left it ends. 0B: however little is left. The log grows by
  # raft.snapshot-log-bytes before it is cut, so not less than that.
  #free-space-min: 256MiB

api:
  # Where feeders and the bindery command reach this node (gRPC).
  #listen: "127.0.0.1:5470"

http:
  # A status page (/), health (/livez, /readyz?verbose) and Prometheus metrics (/metrics).
  #listen: "127.0.0.1:5472"

leasequery:
  # Where requestors ask (bulk leasequery over TCP, RFC 5460). A port below 1024 needs the
  # capability CAP_NET_BIND_SERVICE. A node that is told nothing at all, neither members nor
  # requestors nor a file, listens on 127.0.0.1:547.
  #listen: "[::]:547"

  # Where requestors ask over TLS, from the first octet on, beside leasequery.listen. They must be
  # listed as everywhere, and show a certificate of tls.ca that names a viewer, an operator or a
  # node. Needs the section tls. Without one: nowhere.
  # No default; an example:
  #tls-listen: "[::]:5473"

  # Where requestors ask by UDP (RFC 5007: by address and by client-id). One address of this host,
  # not [::], since replies leave from it. Without one: nowhere.
  # No default; an example:
  #udp-listen: "[2001:db8::547]:547"

  # Whether queries by UDP that came through relays are answered. The list of requestors then knows
  # the nearest relay alone, not who asks.
  #udp-relayed: false

  # Queries by UDP in work at one time; further ones are dropped, and come again.
  #udp-max-queries: 256

  # Of them, queries of one address, or max-queries of its entry among the requestors; further ones
  # are dropped.
  #udp-max-queries-per-requestor: 64

  # Datagrams in a second from one address; further ones are dropped.
  #udp-max-rate: 500

  # linearizable: an answer holds every update acknowledged before the query, or is refused.
  # bounded: without a quorum the node answers from what it has, no older than max-staleness, and
  # says so in its log.
  #reads: linearizable

  # For bounded reads: how long ago the last successful read barrier may be.
  #max-staleness: 30s

  # How long a query waits for a quorum before it is told QueryTerminated. Should be above one
  # election and below the 10s at which relays give up.
  #barrier-timeout: 5s

  # BULK_LQ_DATA_TIMEOUT: a query must be complete within it from its first octet, and a requestor
  # must take least-progress of its answers in it, or the connection is dropped. RFC 5460 5.6 names
  # 300s; below 30s is not recommended.
  #data-timeout: 30s

  # A connection with no query outstanding for that long is closed.
  #idle-timeout: 300s

  # The longest an answer may take; a slower requestor is dropped, so that it cannot hold a snapshot
  # of the store for ever.
  #max-answer-time: 10m

  # What a requestor must take of all answers of a connection together within each data-timeout.
  # Larger: slow requestors are dropped sooner.
  #least-progress: 64KiB

  # Memory for answers of one connection, 198KiB or more for each of its queries. In all:
  # connections times this.
  #output-memory: 1MiB

  # BULK_LQ_MAX_CONNS: how many connections are answered at one time. Further ones wait for a slot;
  # see max-waiting. A connection holds its slot only while an answer is sent. If several requestors
  # are listed, the last slot is reserved for an entry that has none; if one prefix is listed, for
  # an address that has none. Raise it if relays read their answers slowly.
  #max-connections: 10

  # How many connections of one address are answered at one time; further ones wait. The address may
  # also have this many active leasequery subscriptions. All requestor limits count each address
  # separately, also within a listed prefix.
  #max-connections-per-requestor: 10

  # How many connections may be open beyond max-connections; one more is closed at once. One address
  # may use a quarter of them. While more than max-connections are open, the longest-idle ones are
  # closed after 5s without a query. Set it above the number of connections that all relays open
  # together. 0: no connection waits.
  #max-waiting: 2000

  # How long a query waits for a slot, counted from its arrival. It then gets QueryTerminated. Keep
  # it below the timeout of the relays, which is often 10s.
  #max-wait: 8s

  # Queries in work at one time on a connection; further ones stay unread in the socket. Memory for
  # answers is bounded by connections times queries times one page.
  #max-queries-per-connection: 4

  # Queries in work at one time for one address, over all its connections; further ones wait.
  #max-queries-per-requestor: 16

  # After so many replies in a row that there is nothing (refusals apart) a connection is closed: a
  # guard against guessing. Relays that ask for each interface need more.
  #max-empty-replies: unlimited

  # Active leasequery (RFC 7653): a requestor stays connected and is told of each change. none:
  # nobody. tls: who asks over TLS. any: everybody who may ask. Subscriptions count against
  # max-active, not against max-connections.
  #active: none

  # Active queries answered at one time; one more is told to come again later.
  #max-active: 100

  # Whether a requestor at leasequery.listen may go over to TLS (STARTTLS, RFC 7653). Needs
  # leasequery.tls-listen.
  #starttls: false

  # Who may ask, by address or prefix; the longest prefix holds. Without any: this host alone, which
  # is no longer implied once anybody is named. An entry may also say, beside from: query-types
  # (1..5), links (names), relay-ids (then it may ask by those alone), hidden-options (codes never
  # told to it), max-connections, max-queries, data-timeout, active (false: not by active
  # leasequery). A change of this list in the file is put in force within seconds, without a
  # restart.
  # No default; an example:
  #requestors: [ "::1", "127.0.0.1", { from: "2001:db8:ff::1", query-types: [ 3 ] } ]

  # Options of clients that are never told, even if asked for (RFC 5007 5); 47 for all that relays
  # said, of which no single option can be hidden. Without any: all that is held is told to whoever
  # asks for it.
  # No default; an example:
  #sensitive-options: [ 39 ]

feed:
  # How long the cluster keeps ended and moved leases: for active leasequery, and so that a late
  # copy cannot bring a lease back. Seeds the cluster at its first start; afterwards `bindery
  # settings set` changes it.
  #retain-ended: 24h

  # How long a source may say nothing before it counts as silent. Seeds the cluster at its first
  # start; afterwards `bindery settings set` changes it.
  #source-silent-after: 15m

  # The part of a source's live leases that a full resync may end without an operator's word. Seeds
  # the cluster at its first start; afterwards `bindery settings set` changes it.
  #sweep-limit: 10%

kea-ha:
  # Where Kea sends to, if this node is to pose as a backup server of Kea's high availability and
  # feed what it is told, as bindery feed kea-ha does. Best on Kea's own host: Kea waits 10s for
  # each request to a host that does not answer, while one whose node is stopped refuses at once.
  # Without one: nowhere.
  # No default; an example:
  #listen: "127.0.0.1:8765"

  # Where Kea listens for its peers: the url of its own entry in its configuration. Of a pair both.
  # Needed with kea-ha.listen.
  # No default; an example:
  #urls: [ "http://127.0.0.1:8005/" ]

  # The source that is fed: the name of that Kea, or of the pair. The feeder's name within it is the
  # node's.
  #source: kea

  # Kea's configuration, whose links are imported before the first lease is compared, and whenever
  # it changes. Without one Kea itself is asked for it (config-get).
  # No default; an example:
  #config: /etc/kea/kea-dhcp6.conf

  # Kea's control socket, to ask there for its configuration. Without one it is asked at
  # kea-ha.urls, where it may refuse.
  # No default; an example:
  #control-socket: /run/kea/kea6-ctrl-socket

  # How long Kea waits for the commit at most. It is answered then all the same, and what may be
  # missing is repaired by comparing everything with Kea.
  #ack-within: 2s

  # How long after the last comparison with Kea the next one begins. It finds what expired and what
  # an administrator changed.
  #reconcile-every: 1h

  # How many leases to ask Kea for at a time, which serves nobody meanwhile.
  #page: 1000

  # Whom Kea must say it is: its basic-auth-user.
  # No default; an example:
  #user: kea1

  # A file with that user's password.
  # No default; an example:
  #password-file: /etc/bindery/kea1.password

  # Who to be to Kea, if it asks who connects.
  # No default; an example:
  #kea-user: bindery

  # A file with that user's password.
  # No default; an example:
  #kea-password-file: /etc/bindery/bindery.password

  # Listen by HTTPS, with this certificate (PEM), which is also shown to a Kea that asks for one.
  # No default; an example:
  #certificate: /etc/bindery/kea-ha.crt

  # The certificate's key (PEM, PKCS #8, without a password).
  # No default; an example:
  #key: /etc/bindery/kea-ha.key

  # Take only who has a certificate of this authority (PEM).
  # No default; an example:
  #client-authority: /etc/bindery/kea-ca.crt

  # The authority of Kea's own certificate (PEM), for urls of https. That certificate must name the
  # host of the URL; Kea itself does not look at that.
  # No default; an example:
  #kea-authority: /etc/bindery/kea-ca.crt

store:
  # Memory for blocks, filters and indexes of the rows. When filters and indexes do not fit, an
  # update costs many times more.
  #cache: 384MiB

  # Memory for rows not yet on disk. Larger: fewer flushes, a longer replay at start.
  #memtables: 64MiB

log:
  # text: a line for people. json: an object a line, for what collects logs.
  #format: text
