# Runs three Bindery nodes with mutual TLS, each on a separate machine with its own volume.
# First build the image and create the secret bindery-tls, with ca.crt, ca.crl and each pod's certificate
# and key (see docs/reference/containers.md). The new pods wait until you run bindery node --init in each, once.
# Do not run it from an init container: pods that have lost their volumes would create a second cluster.
apiVersion: v1
kind: Service
metadata:
  name: bindery
  labels: { app.kubernetes.io/name: bindery }
spec:
  # Headless: each member needs a stable DNS name before it is ready, because readiness requires a quorum.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: bindery }
  ports:
    - { name: raft, port: 5471 }
    - { name: api, port: 5470 }
---
apiVersion: v1
kind: Service
metadata:
  name: bindery-leasequery
  labels: { app.kubernetes.io/name: bindery }
spec:
  # The access list identifies relays by source address, so the load balancer must preserve it.
  type: LoadBalancer
  # Relays use IPv6. The default is only the cluster's first family, which is often IPv4.
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  selector: { app.kubernetes.io/name: bindery }
  ports:
    - { name: leasequery, port: 547, targetPort: leasequery }
    - { name: leasequery-tls, port: 5473, targetPort: leasequery-tls }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bindery
  labels: { app.kubernetes.io/name: bindery }
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: bindery }
  policyTypes: [ Ingress ]
  ingress:
    # Only members may reach the Raft port. The label also selects replacements, such as the pods of bindery-b.
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: bindery }
      ports:
        - { protocol: TCP, port: 5471 }
    # All other ports stay open. Each default port begins a range, because some network plugins ignore endPort.
    - ports:
        - { protocol: TCP, port: 1, endPort: 546 }
        - { protocol: TCP, port: 547, endPort: 5469 }
        - { protocol: TCP, port: 5470 }
        - { protocol: TCP, port: 5472 }
        - { protocol: TCP, port: 5473, endPort: 65535 }
        - { protocol: UDP }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bindery
  labels: { app.kubernetes.io/name: bindery }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: bindery }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: bindery
  labels: { app.kubernetes.io/name: bindery }
spec:
  serviceName: bindery
  replicas: 3
  # Start all pods at once: a pod is not ready until there is a quorum.
  podManagementPolicy: Parallel
  # With Parallel, a rolling update deletes a pod even while another one is down, which loses the quorum.
  # Evict the pods instead, because an eviction obeys the disruption budget (see docs/reference/containers.md).
  # The null removes settings of an earlier rolling update, which are invalid with OnDelete.
  updateStrategy: { type: OnDelete, rollingUpdate: null }
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels: { app.kubernetes.io/name: bindery }
  template:
    metadata:
      labels: { app.kubernetes.io/name: bindery }
    spec:
      automountServiceAccountToken: false
      # Service links would set variables that begin with BINDERY_, the prefix of the node's own options.
      enableServiceLinks: false
      # Enough time for a node to wait for stop-delay, finish its answers, transfer leadership and close its store.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10547
        runAsGroup: 10547
        fsGroup: 10547
        seccompProfile: { type: RuntimeDefault }
        # Lets a non-root user listen on port 547.
        sysctls: [ { name: net.ipv4.ip_unprivileged_port_start, value: "0" } ]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: bindery }
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: bindery }
      containers:
        - name: bindery
          image: bindery:@project.version@
          args: [ node, --config, /etc/bindery/config/bindery.yaml ]
          env:
            - name: BINDERY_NODE
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: BINDERY_TLS_CA, value: /etc/bindery/tls/ca.crt }
            - { name: BINDERY_TLS_CERT, value: /etc/bindery/tls/$(BINDERY_NODE).crt }
            - { name: BINDERY_TLS_KEY, value: /etc/bindery/tls/$(BINDERY_NODE).key }
            - { name: BINDERY_TLS_CRL, value: /etc/bindery/tls/ca.crl }
          ports:
            - { name: leasequery, containerPort: 547 }
            - { name: api, containerPort: 5470 }
            - { name: raft, containerPort: 5471 }
            - { name: http, containerPort: 5472 }
            - { name: leasequery-tls, containerPort: 5473 }
          # A node that lost its store fetches a checkpoint from a peer before it is ready. /livez responds meanwhile.
          startupProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ ALL ] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/bindery }
            # Mount the directory: a file mounted with subPath is not updated when the list of requestors changes.
            - { name: config, mountPath: /etc/bindery/config, readOnly: true }
            - { name: tls, mountPath: /etc/bindery/tls, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        # Create this ConfigMap from config/bindery.yaml. It is not in this file, so that applying a new version
        # cannot replace your requestors, which running pods would load at once.
        - { name: config, configMap: { name: bindery } }
        - { name: tls, secret: { secretName: bindery-tls, defaultMode: 0440 } }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ ReadWriteOnce ]
        resources: { requests: { storage: 20Gi } }
