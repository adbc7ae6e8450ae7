# Runs a three-node test cluster with mutual TLS on one host. In production, use three hosts.
# First create the certificates in the directory of this file (see docs/reference/containers.md):
#   bindery cert ca --cluster edge-north --dir tls
#   for n in n1 n2 n3; do bindery cert node $n --address $n --dir tls; done
# The new nodes wait until you create the cluster, once:
#   for n in n1 n2 n3; do podman-compose exec -T $n bindery node --init; done
x-node: &node
  image: bindery:@project.version@
  restart: on-failure
  stop_grace_period: 120s
  read_only: true
  tmpfs: [ /tmp ]
  cap_drop: [ ALL ]
  security_opt: [ "no-new-privileges:true" ]
  # Lets a non-root user listen on port 547.
  sysctls: [ "net.ipv4.ip_unprivileged_port_start=0" ]
  mem_limit: 2g
  healthcheck:
    test: [ CMD, curl, --fail, --silent, --show-error, --max-time, "4", "http://127.0.0.1:5472/readyz" ]
    interval: 10s
    timeout: 5s
    start_period: 60s
    retries: 3

x-environment: &environment
  BINDERY_CLUSTER: edge-north
  BINDERY_MEMBERS: "n1=n1:5471,n2=n2:5471,n3=n3:5471"
  BINDERY_RAFT_LISTEN: "[::]:5471"
  BINDERY_API_LISTEN: "[::]:5470"
  BINDERY_LEASEQUERY_TLS_LISTEN: "[::]:5473"
  # Addresses that may send leasequeries. Queries from the host arrive from the network defined below.
  BINDERY_LEASEQUERY_REQUESTORS: "::1,127.0.0.1,172.29.47.0/24"
  BINDERY_TLS_CA: /etc/bindery/tls/ca.crt
  BINDERY_TLS_CERT: /etc/bindery/tls/node.crt
  BINDERY_TLS_KEY: /etc/bindery/tls/node.key
  BINDERY_TLS_CRL: /etc/bindery/tls/ca.crl

# The ports are published only on loopback. On other addresses, Docker's proxy would forward IPv6 connections
# from the network's gateway address, so the nodes would answer any remote host.
services:
  n1:
    <<: *node
    hostname: n1
    environment: { <<: *environment, BINDERY_NODE: n1 }
    ports: [ "127.0.0.1:15471:547", "127.0.0.1:15472:5470", "127.0.0.1:15475:5473" ]
    volumes:
      - n1:/var/lib/bindery
      - ./tls/ca.crt:/etc/bindery/tls/ca.crt:ro
      - ./tls/ca.crl:/etc/bindery/tls/ca.crl:ro
      - ./tls/n1.crt:/etc/bindery/tls/node.crt:ro
      - ./tls/n1.key:/etc/bindery/tls/node.key:ro
  n2:
    <<: *node
    hostname: n2
    environment: { <<: *environment, BINDERY_NODE: n2 }
    ports: [ "127.0.0.1:15481:547", "127.0.0.1:15482:5470", "127.0.0.1:15485:5473" ]
    volumes:
      - n2:/var/lib/bindery
      - ./tls/ca.crt:/etc/bindery/tls/ca.crt:ro
      - ./tls/ca.crl:/etc/bindery/tls/ca.crl:ro
      - ./tls/n2.crt:/etc/bindery/tls/node.crt:ro
      - ./tls/n2.key:/etc/bindery/tls/node.key:ro
  n3:
    <<: *node
    hostname: n3
    environment: { <<: *environment, BINDERY_NODE: n3 }
    ports: [ "127.0.0.1:15491:547", "127.0.0.1:15492:5470", "127.0.0.1:15495:5473" ]
    volumes:
      - n3:/var/lib/bindery
      - ./tls/ca.crt:/etc/bindery/tls/ca.crt:ro
      - ./tls/ca.crl:/etc/bindery/tls/ca.crl:ro
      - ./tls/n3.crt:/etc/bindery/tls/node.crt:ro
      - ./tls/n3.key:/etc/bindery/tls/node.key:ro

volumes:
  n1:
  n2:
  n3:

# A fixed subnet, so that it can be listed as a requestor.
networks:
  default:
    ipam:
      config: [ { subnet: 172.29.47.0/24 } ]
