# Sample configuration of the pods. List your routers in requestors, and create the ConfigMap bindery from this file
# (see docs/reference/containers.md).
cluster: edge-north
members: { bindery-0: "bindery-0.bindery:5471", bindery-1: "bindery-1.bindery:5471", bindery-2: "bindery-2.bindery:5471" }
data: /var/lib/bindery # the same as in the image
raft: { listen: "[::]:5471" }
api: { listen: "[::]:5470" }
http: { listen: "[::]:5472" }
leasequery:
  tls-listen: "[::]:5473"
  requestors: [ "::1", "127.0.0.1", "2001:db8:ff::/48" ]
  # A stopping pod keeps answering until the load balancer has removed it.
  stop-delay: 15s
