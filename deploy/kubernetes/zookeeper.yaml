# Three ZooKeepers. Leave this file out if you have an ensemble already, and change SANDRIFT_ZOOKEEPER_… in sandrift.yaml.
apiVersion: v1
kind: Service
metadata:
  name: zookeeper
  labels:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/part-of: sandrift
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: zookeeper
  ports:
    - name: client
      port: 2281
    - name: peer
      port: 2888
    - name: election
      port: 3888
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: zookeeper
  labels:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/part-of: sandrift
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: zookeeper
---
# The servers' secrets and users are kept here: nobody from outside the namespace asks.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: zookeeper
  labels:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/part-of: sandrift
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: zookeeper
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zookeeper
  labels:
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/part-of: sandrift
spec:
  serviceName: zookeeper
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: zookeeper
  template:
    metadata:
      labels:
        app.kubernetes.io/name: zookeeper
        app.kubernetes.io/part-of: sandrift
    spec:
      priorityClassName: sandrift
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: zookeeper
      containers:
        - name: zookeeper
          image: zookeeper:3.9
          # The id is the pod's number, counted from 1.
          command: ["bash", "-c", "ZOO_MY_ID=$((${HOSTNAME##*-} + 1)) exec /docker-entrypoint.sh zkServer.sh start-foreground"]
          env:
            - name: SERVER_JVMFLAGS
              value: -Djava.security.auth.login.config=/run/secrets/jaas.conf
          ports:
            - name: client
              containerPort: 2281
            - name: peer
              containerPort: 2888
            - name: election
              containerPort: 3888
          # A member is in the quorum when a connection to or from port 2888 (0B48) is established. Its port for clients opens
          # long before that, because the others must first learn its new address.
          readinessProbe:
            exec:
              command: [grep, -qsE, ":0B48( [0-9A-F:]+)? 01 ", /proc/net/tcp, /proc/net/tcp6]
            periodSeconds: 5
            timeoutSeconds: 5
            successThreshold: 2
          # It listens at port 2281 (08E9). ZooKeeper would log an error for each probe that connects without TLS.
          livenessProbe:
            exec:
              command: [grep, -qsE, ":08E9 [0:]+ 0A ", /proc/net/tcp, /proc/net/tcp6]
            initialDelaySeconds: 30
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: configuration
              mountPath: /conf/zoo.cfg
              subPath: zoo.cfg
              readOnly: true
            - name: secrets
              mountPath: /run/secrets
              readOnly: true
      volumes:
        - name: configuration
          configMap:
            name: zookeeper
        - name: secrets
          secret:
            secretName: zookeeper
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
