# A cluster in containers: three data nodes, and two gateways with witnesses. Each has its own address, volume and settings.
#
#   docker compose -f docker/compose.yaml up --build --detach
#
# Clients: ports 8080 and 8081 of this machine's loopback interface. LOCKSTEP_PUBLISH (an address), LOCKSTEP_PORT_1 and
# LOCKSTEP_PORT_2 change that, LOCKSTEP_IMAGE the image's name. Calls: ports 8443 and 8444 (LOCKSTEP_CALL_PORT_1 and _2), at the
# address LOCKSTEP_CALL_HOST. At any other address than a loopback one, the gateways serve only after `lockstep auth on`.
#
# With Prometheus, its alerts (watch/alerts.yaml), and a dashboard in Grafana:
#
#   docker compose -f docker/compose.yaml --profile watch up --detach
#
# They are at ports 9090 and 3000 of the loopback interface (LOCKSTEP_PORT_PROMETHEUS, LOCKSTEP_PORT_GRAFANA). Neither asks for a
# password, so LOCKSTEP_PUBLISH does not open them to others; LOCKSTEP_PUBLISH_WATCH (an address) does. Their images come from a
# registry. LOCKSTEP_IMAGE_PROMETHEUS and LOCKSTEP_IMAGE_GRAFANA name others.
#
# Processes find each other by name. A container may get another IP address when it restarts, and a process looks the name up for
# each connection. Each has its own port, so that an IP address that now belongs to another container is refused.

x-process: &process
  image: ${LOCKSTEP_IMAGE:-lockstep}
  pull_policy: never # The first service builds it.
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # A stop answers the requests that have begun. With the defaults, one takes up to 45 s: gateway.body_timeout_ms for a slow upload,
  # then gateway.request_timeout_ms. A handover takes 5 s more.
  stop_grace_period: 90s
  depends_on:
    secret: {condition: service_completed_successfully}

# A gateway sees every client at the address of the container network. So it serves clients without accounts only if its port
# is published on the loopback interface.
x-gateway-entrypoint: &gateway-entrypoint
  - /bin/sh
  - -euc
  - |
    case "$$PUBLISHED_AT" in
      127.* | ::1 | "[::1]") export LOCKSTEP__GATEWAY__ALLOW_REMOTE_WITHOUT_ACCOUNTS=true ;;
    esac
    exec lockstep "$$@"
  - lockstep

x-health: &health
  interval: 10s
  timeout: 5s
  retries: 3
  start_period: 30s

services:
  # Creates the cluster's secret at the first start, and ends. No other container can write to its volume.
  secret:
    image: ${LOCKSTEP_IMAGE:-lockstep}
    pull_policy: never
    build: {context: .., dockerfile: docker/Dockerfile}
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    network_mode: none
    volumes: ["secret:/secret"]
    entrypoint: ["/bin/sh", "-euc"]
    command:
      - |
        umask 377
        test -s /secret/secret && exit
        rm -f /secret/new
        head -c 32 /dev/urandom | base64 --wrap=0 > /secret/new
        mv /secret/new /secret/secret

  node-1:
    <<: *process
    command: [node, --config, /config/node-1.toml]
    volumes: ["./config:/config:ro", "secret:/secret:ro", "node-1:/data"]
    healthcheck: {<<: *health, test: [CMD, lockstep, health, --config, /config/node-1.toml]}

  node-2:
    <<: *process
    command: [node, --config, /config/node-2.toml]
    volumes: ["./config:/config:ro", "secret:/secret:ro", "node-2:/data"]
    healthcheck: {<<: *health, test: [CMD, lockstep, health, --config, /config/node-2.toml]}

  node-3:
    <<: *process
    command: [node, --config, /config/node-3.toml]
    volumes: ["./config:/config:ro", "secret:/secret:ro", "node-3:/data"]
    healthcheck: {<<: *health, test: [CMD, lockstep, health, --config, /config/node-3.toml]}

  # Started by name only, after config/node-4.toml was written.
  node-4:
    <<: *process
    profiles: [growth]
    command: [node, --config, /config/node-4.toml]
    volumes: ["./config:/config:ro", "secret:/secret:ro", "node-4:/data"]
    healthcheck: {<<: *health, test: [CMD, lockstep, health, --config, /config/node-4.toml]}

  gateway-1:
    <<: *process
    entrypoint: *gateway-entrypoint
    command: [gateway, --config, /config/gateway-1.toml]
    volumes: ["./config:/config:ro", "secret:/secret:ro", "gateway-1:/data"]
    ports:
      - "${LOCKSTEP_PUBLISH:-127.0.0.1}:${LOCKSTEP_PORT_1:-8080}:8080"
      - "${LOCKSTEP_PUBLISH:-127.0.0.1}:${LOCKSTEP_CALL_PORT_1:-8443}:8443/udp"
      - "${LOCKSTEP_PUBLISH:-127.0.0.1}:${LOCKSTEP_CALL_PORT_1:-8443}:8443/tcp"
    environment:
      LOCKSTEP__CALLS__ADDRESSES: "${LOCKSTEP_CALL_HOST:-127.0.0.1}:${LOCKSTEP_CALL_PORT_1:-8443}"
      PUBLISHED_AT: "${LOCKSTEP_PUBLISH:-127.0.0.1}"
    healthcheck: {<<: *health, test: [CMD, lockstep, health, --config, /config/gateway-1.toml]}

  gateway-2:
    <<: *process
    entrypoint: *gateway-entrypoint
    command: [gateway, --config, /config/gateway-2.toml]
    volumes: ["./config:/config:ro", "secret:/secret:ro", "gateway-2:/data"]
    ports:
      - "${LOCKSTEP_PUBLISH:-127.0.0.1}:${LOCKSTEP_PORT_2:-8081}:8080"
      - "${LOCKSTEP_PUBLISH:-127.0.0.1}:${LOCKSTEP_CALL_PORT_2:-8444}:8443/udp"
      - "${LOCKSTEP_PUBLISH:-127.0.0.1}:${LOCKSTEP_CALL_PORT_2:-8444}:8443/tcp"
    environment:
      LOCKSTEP__CALLS__ADDRESSES: "${LOCKSTEP_CALL_HOST:-127.0.0.1}:${LOCKSTEP_CALL_PORT_2:-8444}"
      PUBLISHED_AT: "${LOCKSTEP_PUBLISH:-127.0.0.1}"
    healthcheck: {<<: *health, test: [CMD, lockstep, health, --config, /config/gateway-2.toml]}

  # The line with long-term support: fixes until July 2027. Take the newest v3.13.
  prometheus:
    image: ${LOCKSTEP_IMAGE_PROMETHEUS:-prom/prometheus:v3.13.5}
    profiles: [watch]
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    command: [--config.file=/etc/prometheus/prometheus.yaml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.time=15d]
    volumes: ["./watch:/etc/prometheus:ro", "prometheus:/prometheus"]
    ports: ["${LOCKSTEP_PUBLISH_WATCH:-127.0.0.1}:${LOCKSTEP_PORT_PROMETHEUS:-9090}:9090"]

  # The last line before 13: fixes until May 2027. Take the newest 12.4.
  grafana:
    image: ${LOCKSTEP_IMAGE_GRAFANA:-grafana/grafana:12.4.16}
    profiles: [watch]
    restart: unless-stopped
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/lockstep.json
    volumes:
      - ./watch/grafana/datasource.yaml:/etc/grafana/provisioning/datasources/lockstep.yaml:ro
      - ./watch/grafana/dashboards.yaml:/etc/grafana/provisioning/dashboards/lockstep.yaml:ro
      - ./watch/grafana/lockstep.json:/etc/grafana/dashboards/lockstep.json:ro
      - grafana:/var/lib/grafana
    ports: ["${LOCKSTEP_PUBLISH_WATCH:-127.0.0.1}:${LOCKSTEP_PORT_GRAFANA:-3000}:3000"]

volumes:
  secret:
  node-1:
  node-2:
  node-3:
  node-4:
  gateway-1:
  gateway-2:
  prometheus:
  grafana:
