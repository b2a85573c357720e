# A whole cluster on one machine: three ZooKeepers, three servers, Prometheus, Grafana. For trying out and for tests of
# your own; one machine's loss takes all of it. README.md beside this file says how to start it.
x-zookeeper: &zookeeper
  image: zookeeper:3.9
  restart: unless-stopped
  # The image's own user. As root, its entry point would want to own the files that are mounted read-only.
  user: "1000:1000"
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-server: &server
  image: sandrift:0.8.0
  restart: unless-stopped
  user: "10001:10001"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Servers find faulty links by pings. Docker allows those by default, and Podman doesn't.
  sysctls: {net.ipv4.ping_group_range: 10001 10001}
  tmpfs: ["/tmp:size=256m,mode=1777"]
  stop_grace_period: 60s
  depends_on: [zookeeper-1, zookeeper-2, zookeeper-3]

x-server-environment: &server-environment
  SANDRIFT_DATA_DIR: /data
  # TLS on every link but the initiators'. One file has a server's certificate and its key, for all of them.
  SANDRIFT_ZOOKEEPER_CONNECT: zookeeper-1:2281,zookeeper-2:2281,zookeeper-3:2281/sandrift-compose
  SANDRIFT_ZOOKEEPER_TLS_AUTHORITY: /run/secrets/authority.pem
  SANDRIFT_ZOOKEEPER_TLS_IDENTITY: /run/secrets/identity.pem
  # What servers keep there is for them alone.
  SANDRIFT_ZOOKEEPER_USER: sandrift
  SANDRIFT_ZOOKEEPER_PASSWORD_FILE: /run/secrets/zookeeper-password
  SANDRIFT_PEER_TLS_AUTHORITY: /run/secrets/authority.pem
  SANDRIFT_PEER_TLS_CERTIFICATE: /run/secrets/identity.pem
  SANDRIFT_PEER_TLS_KEY: /run/secrets/identity.pem
  SANDRIFT_CLUSTER_SECRET_FILE: /run/secrets/cluster-secret
  # Asks everybody for a token.
  SANDRIFT_ADMIN_ALLOW_REMOTE: "true"
  SANDRIFT_ADMIN_TLS_CERTIFICATE: /run/secrets/identity.pem
  SANDRIFT_ADMIN_TLS_KEY: /run/secrets/identity.pem
  SANDRIFT_ADMIN_TOKEN_FILE: /run/secrets/admin-token

services:
  # Fixed addresses here, too: they are in the certificates, and members look whether who calls has its own.
  zookeeper-1:
    <<: *zookeeper
    networks: {cluster: {ipv4_address: 172.28.3.21}}
    environment: &zookeeper-environment
      ZOO_MY_ID: 1
      SERVER_JVMFLAGS: -Djava.security.auth.login.config=/run/secrets/jaas.conf
    volumes: ["zookeeper-1:/data", "./zoo.cfg:/conf/zoo.cfg:ro", "./secrets/zookeeper-1:/run/secrets:ro"]
  zookeeper-2:
    <<: *zookeeper
    networks: {cluster: {ipv4_address: 172.28.3.22}}
    environment:
      <<: *zookeeper-environment
      ZOO_MY_ID: 2
    volumes: ["zookeeper-2:/data", "./zoo.cfg:/conf/zoo.cfg:ro", "./secrets/zookeeper-2:/run/secrets:ro"]
  zookeeper-3:
    <<: *zookeeper
    networks: {cluster: {ipv4_address: 172.28.3.23}}
    environment:
      <<: *zookeeper-environment
      ZOO_MY_ID: 3
    volumes: ["zookeeper-3:/data", "./zoo.cfg:/conf/zoo.cfg:ro", "./secrets/zookeeper-3:/run/secrets:ro"]

  # Fixed addresses: a redirected initiator on this machine reaches each server at the address that it is told.
  server-1:
    <<: *server
    hostname: server-1
    networks: {cluster: {ipv4_address: 172.28.3.11}}
    environment:
      <<: *server-environment
      SANDRIFT_SERVER_ID: server-1
      SANDRIFT_PORTALS: 172.28.3.11:3260
      SANDRIFT_PEER_ADDRESS: 172.28.3.11:3261
      SANDRIFT_ADMIN_ADDRESS: 172.28.3.11:8480
    ports: ["127.0.0.1:8481:8480"]
    volumes: ["server-1:/data", "./secrets/server-1:/run/secrets:ro"]
  server-2:
    <<: *server
    hostname: server-2
    networks: {cluster: {ipv4_address: 172.28.3.12}}
    environment:
      <<: *server-environment
      SANDRIFT_SERVER_ID: server-2
      SANDRIFT_PORTALS: 172.28.3.12:3260
      SANDRIFT_PEER_ADDRESS: 172.28.3.12:3261
      SANDRIFT_ADMIN_ADDRESS: 172.28.3.12:8480
    ports: ["127.0.0.1:8482:8480"]
    volumes: ["server-2:/data", "./secrets/server-2:/run/secrets:ro"]
  server-3:
    <<: *server
    hostname: server-3
    networks: {cluster: {ipv4_address: 172.28.3.13}}
    environment:
      <<: *server-environment
      SANDRIFT_SERVER_ID: server-3
      SANDRIFT_PORTALS: 172.28.3.13:3260
      SANDRIFT_PEER_ADDRESS: 172.28.3.13:3261
      SANDRIFT_ADMIN_ADDRESS: 172.28.3.13:8480
    ports: ["127.0.0.1:8483:8480"]
    volumes: ["server-3:/data", "./secrets/server-3:/run/secrets:ro"]

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    networks: [cluster]
    command: ["--config.file=/etc/prometheus/prometheus.yaml", "--storage.tsdb.path=/prometheus"]
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ../observability/prometheus.yaml:/etc/prometheus/prometheus.yaml:ro
      - ../observability/alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - ./secrets/prometheus:/run/secrets:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    networks: [cluster]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ../observability/grafana/provisioning:/etc/grafana/provisioning:ro
      - ../observability/grafana/dashboards:/var/lib/grafana/dashboards:ro
      - grafana:/var/lib/grafana

networks:
  cluster:
    ipam:
      config:
        - subnet: 172.28.3.0/24

volumes:
  zookeeper-1:
  zookeeper-2:
  zookeeper-3:
  server-1:
  server-2:
  server-3:
  prometheus:
  grafana:
