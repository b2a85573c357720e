# Three servers. Initiators log in at the pods' own addresses, which they must reach: from pods and nodes of this cluster, or
# from outside where pod addresses are routed. docs/tasks/servers-in-kubernetes.md says more.
apiVersion: v1
kind: Service
metadata:
  name: sandrift
  labels:
    app.kubernetes.io/name: sandrift
    app.kubernetes.io/part-of: sandrift
spec:
  clusterIP: None
  # A server that isn't ready must still be found by the others.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: sandrift
  ports:
    - name: iscsi
      port: 3260
    - name: peer
      port: 3261
    - name: admin
      port: 8480
---
# The group portal, where initiators begin: any server that is ready answers, and redirects them. Discovery names this address,
# which outlives the pods. It has to be there before them.
apiVersion: v1
kind: Service
metadata:
  name: sandrift-group
  labels:
    app.kubernetes.io/name: sandrift
    app.kubernetes.io/part-of: sandrift
spec:
  selector:
    app.kubernetes.io/name: sandrift
  ports:
    - name: iscsi
      port: 3260
      targetPort: group
---
# Any server that is ready: for administrators, and for initiators that don't follow redirections.
apiVersion: v1
kind: Service
metadata:
  name: sandrift-portal
  labels:
    app.kubernetes.io/name: sandrift
    app.kubernetes.io/part-of: sandrift
spec:
  selector:
    app.kubernetes.io/name: sandrift
  ports:
    - name: iscsi
      port: 3260
      targetPort: iscsi
    - name: admin
      port: 8480
      targetPort: admin
---
# Two servers may have both copies of a partition: no more than one is down at a time. A restarted server counts as down
# until its copies are in sync again.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: sandrift
  labels:
    app.kubernetes.io/name: sandrift
    app.kubernetes.io/part-of: sandrift
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: sandrift
---
# Initiators may come from anywhere. The other ports admit the pods of this namespace, and the admin API also the CSI driver.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: sandrift
  labels:
    app.kubernetes.io/name: sandrift
    app.kubernetes.io/part-of: sandrift
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: sandrift
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: iscsi
        - port: group
    - from:
        - podSelector: {}
      ports:
        - port: peer
        - port: admin
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
          podSelector:
            matchLabels:
              app.kubernetes.io/name: sandrift-csi-controller
      ports:
        - port: admin
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sandrift
  labels:
    app.kubernetes.io/name: sandrift
    app.kubernetes.io/part-of: sandrift
spec:
  serviceName: sandrift
  replicas: 3
  podManagementPolicy: Parallel
  updateStrategy:
    # Drain, then delete the pod, one after the other: docs/tasks/servers-in-kubernetes.md.
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: sandrift
  template:
    metadata:
      labels:
        app.kubernetes.io/name: sandrift
        app.kubernetes.io/part-of: sandrift
    spec:
      priorityClassName: sandrift
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        # Servers find faulty links by pings, and have no capabilities.
        sysctls:
          - name: net.ipv4.ping_group_range
            value: 10001 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: sandrift
      initContainers:
        # A secret's files are the group's to read too, which servers refuse: theirs are copies of their own, in memory.
        - name: secrets
          image: zookeeper:3.9
          command: [install, -m, "0400", /secrets/admin-token, /secrets/cluster-secret, /secrets/zookeeper-password,
                    /secrets/authority.pem, /secrets/identity.pem, /run/sandrift/]
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: secrets
              mountPath: /secrets
              readOnly: true
            - name: own
              mountPath: /run/sandrift
      containers:
        - name: server
          image: sandrift:0.8.0
          args: ["server"]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            # On Linux 6.12 and newer, many builds of Java miss the pod's limit, and size the heap by the node's memory.
            - name: MEMORY_LIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
            - name: JDK_JAVA_OPTIONS
              value: -XX:MaxRAM=$(MEMORY_LIMIT)
            - name: SANDRIFT_SERVER_ID
              value: $(POD_NAME)
            - name: SANDRIFT_DATA_DIR
              value: /data
            - name: SANDRIFT_PORTALS
              value: $(POD_IP):3260
            # Kubernetes tells each pod the address of the Service sandrift-group.
            - name: SANDRIFT_PORTALS_GROUP
              value: $(SANDRIFT_GROUP_SERVICE_HOST):3260
            - name: SANDRIFT_PORTALS_GROUP_LISTEN
              value: $(POD_IP):3262
            - name: SANDRIFT_PEER_ADDRESS
              value: $(POD_IP):3261
            # Probes come to the pod's address, and 'kubectl port-forward' to its loopback address.
            - name: SANDRIFT_ADMIN_ADDRESS
              value: 0.0.0.0:8480
            # TLS on every link but the initiators'. One file has the servers' certificate and its key, for all of them.
            # Asks everybody for a token.
            - name: SANDRIFT_ADMIN_ALLOW_REMOTE
              value: "true"
            - name: SANDRIFT_ADMIN_TLS_CERTIFICATE
              value: /run/sandrift/identity.pem
            - name: SANDRIFT_ADMIN_TLS_KEY
              value: /run/sandrift/identity.pem
            - name: SANDRIFT_ADMIN_TOKEN_FILE
              value: /run/sandrift/admin-token
            - name: SANDRIFT_CLUSTER_SECRET_FILE
              value: /run/sandrift/cluster-secret
            - name: SANDRIFT_PEER_TLS_AUTHORITY
              value: /run/sandrift/authority.pem
            - name: SANDRIFT_PEER_TLS_CERTIFICATE
              value: /run/sandrift/identity.pem
            - name: SANDRIFT_PEER_TLS_KEY
              value: /run/sandrift/identity.pem
            - name: SANDRIFT_ZOOKEEPER_CONNECT
              value: zookeeper-0.zookeeper:2281,zookeeper-1.zookeeper:2281,zookeeper-2.zookeeper:2281/sandrift
            - name: SANDRIFT_ZOOKEEPER_TLS_AUTHORITY
              value: /run/sandrift/authority.pem
            - name: SANDRIFT_ZOOKEEPER_TLS_IDENTITY
              value: /run/sandrift/identity.pem
            # What servers keep there is for them alone.
            - name: SANDRIFT_ZOOKEEPER_USER
              value: sandrift
            - name: SANDRIFT_ZOOKEEPER_PASSWORD_FILE
              value: /run/sandrift/zookeeper-password
          ports:
            - name: iscsi
              containerPort: 3260
            - name: peer
              containerPort: 3261
            - name: group
              containerPort: 3262
            - name: admin
              containerPort: 8480
          startupProbe:
            httpGet:
              path: /health/live
              port: admin
              scheme: HTTPS
            periodSeconds: 2
            failureThreshold: 90
          readinessProbe:
            httpGet:
              path: /health/ready
              port: admin
              scheme: HTTPS
            # The disruption budget trusts this probe. A server that is behind must count as unready before one that has just
            # started counts as ready.
            periodSeconds: 3
            timeoutSeconds: 10
            failureThreshold: 1
            successThreshold: 2
          livenessProbe:
            httpGet:
              path: /health/live
              port: admin
              scheme: HTTPS
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            # The request is the server's share of a busy node. Set no CPU limit: it stops the whole server many times a second.
            requests:
              cpu: "1"
              memory: 2560Mi
            # The heap is 40% of this. Large disks need more: see docs/tasks/install.md.
            limits:
              memory: 2560Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            - name: own
              mountPath: /run/sandrift
              readOnly: true
      volumes:
        - name: secrets
          secret:
            secretName: sandrift
        - name: own
          emptyDir:
            medium: Memory
            sizeLimit: 1Mi
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
