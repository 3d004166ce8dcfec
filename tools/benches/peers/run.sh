#!/usr/bin/env bash
# Runs the same work on Lockstep, etcd and PostgreSQL in turn, with three replicas each. README.md beside this file explains
# the method. `python3 -m tools.figures rates failover` installs the servers, builds the load generator, and calls this script.
#
#   tools/benches/peers/run.sh PROGRAM FOLDER rates ROUNDS WINDOW_MS CHANNELS [SYSTEM...]
#   tools/benches/peers/run.sh PROGRAM FOLDER failover ROUNDS
#
# FOLDER takes the data. It must be empty, and the user postgres must be able to enter it. Each figure is printed as a line of JSON.
set -euo pipefail

if [[ ("${3:-}" != rates || $# -lt 6) && "${3:-} $#" != "failover 4" ]]; then
  sed -n 's/^# \{0,1\}//;2,8p' "$0" >&2
  exit 2
fi
lockstep=$(realpath "$1")
work=$(realpath "$2")
load=$(realpath "$(dirname "$0")/../../../target/peers/release/load")
json="$work/figures.json"
rounds="$4" window="${5:-0}" channels="${6:-1}"
systems=("${@:7}")
((${#systems[@]})) || systems=(lockstep etcd postgres)
warm=$((window / 4))
people=256
team=(--channels "$channels")
cd "$work"

say() {
  echo "--- $*" >&2
}
fail() {
  echo "!!! $*" >&2
  exit 1
}

# Processes: every one that is started is in pids until it has ended, and none outlives this script.

pids=()
loading=

# Waits until all of them have ended: asks first, and after 10 s kills. A postmaster ends at SIGINT without waiting for its clients.
stop_all() {
  local pid signal=TERM
  for pid in "${pids[@]}"; do
    [[ "$(cat "/proc/$pid/comm" 2>/dev/null)" == postgres ]] && signal=INT || signal=TERM
    kill -"$signal" "$pid" 2>/dev/null || true
  done
  for pid in "${pids[@]}"; do
    for _ in {1..100}; do
      kill -0 "$pid" 2>/dev/null || break
      sleep 0.1
    done
    kill -KILL "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
  done
  pids=()
}
finish() {
  local code=$?
  set +e # Finish the cleanup even if a step fails.
  trap - EXIT
  trap '' INT TERM HUP PIPE
  [[ -z "$loading" ]] || kill "$loading" 2>/dev/null || true
  stop_all
  if ((code != 0)); then
    echo "!!! ended with $code; the last lines of what the servers said:" >&2
    tail -n 5 "$work"/*.log >&2 2>/dev/null || true
  fi
  exit "$code"
}
trap finish EXIT
trap 'fail interrupted' INT TERM HUP

# start NAME COMMAND...: its output goes to NAME.log, its pid to pids.
start() {
  local name="$1"
  shift
  "$@" >>"$work/$name.log" 2>&1 </dev/null &
  pids+=($!)
}
join() {
  local IFS=,
  echo "$*"
}
# Waits for a command, but lets a signal interrupt the wait.
interruptible() {
  "$@" &
  loading=$!
  wait "$loading"
  loading=
}
# Fails after a timeout.
load() {
  interruptible timeout --kill-after=5 600 "$load" "$@"
}
# run TARGET WORK CLIENTS AT [OPTION...]: one figure, of the processes that run now.
run() {
  local target="$1" kind="$2" clients="$3" at="$4"
  shift 4
  load run --target "$target" --work "$kind" --clients "$clients" --at "$at" --pids "$(join "${pids[@]}")" --round "$round" \
    --warm-ms "$warm" --window-ms "$window" --out "$json" "${team[@]}" "$@"
}
free_ports() {
  local line
  line=$(load ports "$1") # It has ended when this returns, and holds none of them any more.
  read -r -a ports <<<"$line"
}

# start_X starts system X on its existing data. It sets `at` to the preferred address, and `all` to all addresses.

start_lockstep() {
  local dir="$work/lockstep" i seeds
  if [[ ! -d "$dir" ]]; then
    mkdir -p "$dir"
    free_ports 10
    lockstep_ports=("${ports[@]}")
    head -c 32 /dev/urandom | base64 >"$dir/secret"
    chmod 600 "$dir/secret"
    : >"$dir/empty.toml" # All that differs from the defaults is in the environment.
  fi
  local p=("${lockstep_ports[@]}")
  seeds="127.0.0.1:${p[0]},127.0.0.1:${p[1]},127.0.0.1:${p[2]}"
  export LOCKSTEP__CLUSTER__SEEDS="$seeds" LOCKSTEP__CLUSTER__SECRET_FILE="$dir/secret" LOCKSTEP__LOGGER__LEVEL=warn
  export LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX=1000000 # A client in a closed loop is faster than any person.
  for i in 1 2 3; do
    start_lockstep_node "$i"
  done
  # Otherwise the witnesses form a view with the fastest node, and the highest one takes over only after 30 s.
  for i in 0 1 2; do
    for _ in {1..300}; do
      ! (: <"/dev/tcp/127.0.0.1/${p[i]}") 2>/dev/null || break
      sleep 0.1
    done
  done
  for i in 1 2; do
    start "lockstep-gateway-$i" env LOCKSTEP__GATEWAY__NAME="gateway-$i" LOCKSTEP__GATEWAY__LISTEN="127.0.0.1:${p[2 + i]}" \
      LOCKSTEP__WITNESS__DATA_DIR="$dir/gateway-$i" LOCKSTEP__WITNESS__LISTEN="127.0.0.1:${p[4 + i]}" "$lockstep" gateway --config "$dir/empty.toml"
  done
  at="127.0.0.1:${p[3]},127.0.0.1:${p[4]}"
  all="$at"
  metrics_at="127.0.0.1:${p[7]},127.0.0.1:${p[8]},127.0.0.1:${p[9]}"
  find_lockstep
}
find_lockstep() {
  load primary --target lockstep --at "$at" "${team[@]}" >"$work/primary"
}
start_lockstep_node() {
  start "lockstep-$1" env LOCKSTEP__NODE__ID="$1" LOCKSTEP__NODE__DATA_DIR="$work/lockstep/node-$1" \
    LOCKSTEP__METRICS__LISTEN="127.0.0.1:${lockstep_ports[$1 + 6]}" \
    LOCKSTEP__NODE__LISTEN="127.0.0.1:${lockstep_ports[$1 - 1]}" "$lockstep" node --config "$work/lockstep/empty.toml"
}

start_etcd() {
  local i
  if [[ ! -d "$work/etcd" ]]; then
    mkdir -p "$work/etcd"
    free_ports 6
    etcd_ports=("${ports[@]}")
  fi
  local p=("${etcd_ports[@]}")
  etcd_at=("127.0.0.1:${p[0]}" "127.0.0.1:${p[1]}" "127.0.0.1:${p[2]}")
  all=$(join "${etcd_at[@]}")
  for i in 1 2 3; do
    start_etcd_member "$i"
  done
  find_etcd
}
start_etcd_member() {
  local p=("${etcd_ports[@]}")
  start "etcd-$1" etcd --name "n$1" --data-dir "$work/etcd/n$1" --log-level error --quota-backend-bytes 8589934592 \
    --listen-client-urls "http://127.0.0.1:${p[$1 - 1]}" --advertise-client-urls "http://127.0.0.1:${p[$1 - 1]}" \
    --listen-peer-urls "http://127.0.0.1:${p[$1 + 2]}" --initial-advertise-peer-urls "http://127.0.0.1:${p[$1 + 2]}" \
    --initial-cluster "n1=http://127.0.0.1:${p[3]},n2=http://127.0.0.1:${p[4]},n3=http://127.0.0.1:${p[5]}"
}
# Clients connect to the primary directly, which saves one hop.
find_etcd() {
  load primary --target etcd --at "$all" >"$work/primary"
  at="${etcd_at[$(cat "$work/primary") - 1]}"
}

# It refuses to run as root.
as_postgres() {
  if ((EUID == 0)); then
    setpriv --reuid=postgres --regid=postgres --init-groups "$@"
  else
    "$@"
  fi
}
start_postgres_server() {
  local directory="$work/postgres/n$1"
  if ((EUID == 0)); then
    start "postgres-$1" setpriv --reuid=postgres --regid=postgres --init-groups "$postgres_bin/postgres" -D "$directory"
  else
    start "postgres-$1" "$postgres_bin/postgres" -D "$directory"
  fi
}
psql_primary() {
  psql --no-psqlrc --quiet --tuples-only --no-align --host 127.0.0.1 --port "${postgres_ports[0]}" --username postgres --dbname postgres \
    --command "$1" 2>>"$work/psql.log"
}
# until_postgres QUERY ANSWER
until_postgres() {
  local _
  for _ in {1..300}; do
    [[ "$(psql_primary "$1" || true)" != "$2" ]] || return 0
    sleep 0.1
  done
  fail "PostgreSQL does not answer $2 to $1"
}
start_postgres() {
  local i
  postgres_bin=$(compgen -G '/usr/lib/postgresql/*/bin' | sort --version-sort | tail -n 1)
  if [[ ! -d "$work/postgres" ]]; then
    mkdir -p "$work/postgres"
    ((EUID != 0)) || chown postgres: "$work/postgres"
    free_ports 3
    postgres_ports=("${ports[@]}")
    make_postgres
  else
    for i in 1 2 3; do
      start_postgres_server "$i"
    done
  fi
  at="127.0.0.1:${postgres_ports[0]}"
  until_postgres "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state IN ('sync', 'quorum')" 2
}
make_postgres() {
  local i dir="$work/postgres"
  as_postgres "$postgres_bin/initdb" --pgdata "$dir/n1" --auth trust --username postgres >>"$work/postgres-1.log"
  cat >>"$dir/n1/postgresql.conf" <<END
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
max_connections = 300
shared_buffers = 512MB
max_wal_size = 8GB
checkpoint_timeout = 30min
synchronous_commit = remote_apply
synchronous_standby_names = '${postgres_names}'
include = 'own.conf'
END
  echo "port = ${postgres_ports[0]}" >"$dir/n1/own.conf"
  start_postgres_server 1
  until_postgres "SELECT 1" 1
  for i in 2 3; do
    as_postgres "$postgres_bin/pg_basebackup" --pgdata "$dir/n$i" --checkpoint=fast --write-recovery-conf \
      --dbname "host=127.0.0.1 port=${postgres_ports[0]} user=postgres application_name=n$i" >>"$work/postgres-$i.log" 2>&1
    echo "port = ${postgres_ports[i - 1]}" >"$dir/n$i/own.conf"
    start_postgres_server "$i"
  done
}
postgres_names="FIRST 2 (n2, n3)"

# The workloads.

# Gives each person an account and a token.
sign_up() {
  local person config=(--config "$work/lockstep/operator.toml")
  printf '[node]\nid = 1\ndata_dir = "node-1"\nlisten = "127.0.0.1:%s"\n' "${lockstep_ports[0]}" >"${config[1]}"
  "$lockstep" user add admin --admin "${config[@]}" >/dev/null
  for ((person = 0; person < people; person++)); do
    "$lockstep" user add "p$person" "${config[@]}" >/dev/null
    "$lockstep" token create "p$person" load "${config[@]}" >>"$work/tokens"
  done 2>>"$work/sign-up.log"
  "$lockstep" auth on "${config[@]}"
  team+=(--team-folder "$work")
}
until_indexed() {
  [[ "$1" != lockstep ]] || load index --at "$metrics_at"
}

# Each of these phases takes the name of the system that runs.

fill() {
  [[ "$1" != lockstep ]] || sign_up
  load fill --target "$1" --at "$at" "${team[@]}"
  until_indexed "$1"
}
reads() {
  local warm="$window" # After a start, the caches of each system must see all channels.
  run "$1" one 64 "$at"
  warm=$((3 * window)) # Each gateway keeps a page only from its second read on.
  run "$1" newest 64 "$at" --posts-per-s 200
  [[ "$1" == etcd ]] || run "$1" starred 64 "$at" --posts-per-s 200
  if [[ "$1" == lockstep ]]; then
    warm="$window"
    run unkept newest 64 "$at" --posts-per-s 200
    run unkept starred 64 "$at" --posts-per-s 200
  fi
}
writes() {
  run "$1" post 1 "$at"
  run "$1" star 64 "$at"
  run "$1" star 256 "$at"
  until_indexed "$1"
  run "$1" post 64 "$at"
  run "$1" post 1 "$at" --case "after a burst"
  until_indexed "$1"
  if [[ "$1" == lockstep ]]; then
    run lockstep post 256 "$at" --indexes-at "$metrics_at"
    run sockets post 256 "$at" --indexes-at "$metrics_at"
  else
    run "$1" post 256 "$at"
  fi
}
slow_flushes() {
  echo 40 >"$LOCKSTEP_FAIL_FLUSH_WHILE"
  run lockstep one 1 "$at" --case "slow flushes"
  run lockstep one 1 "$at" --case "slow flushes beside posts" --posts-per-s 100
  rm "$LOCKSTEP_FAIL_FLUSH_WHILE"
}

# phase PHASE ROUNDS SYSTEM...: in each round, the systems run it in turn.
phase() {
  local name
  for ((round = 1; round <= $2; round++)); do
    for name in "${@:3}"; do
      say "$1, round $round: $name"
      "start_$name"
      "$1" "$name"
      stop_all
    done
  done
}

# Lockstep gets a new cluster, because a node that crashes repeatedly is put on probation for minutes.
renew_lockstep() {
  stop_all
  rm -rf "$work/lockstep"
  start_lockstep
}

# restart_member START-ONE FIND POSITION
restart_member() {
  "$1" "$3"
  pids[$3 - 1]="${pids[-1]}"
  unset 'pids[-1]'
  "$2"
}

# failover NAME RECOVER...: kills the primary repeatedly. RECOVER gets its position as the last argument.
failover() {
  local position pid
  "start_$1"
  for ((round = 1; round <= rounds; round++)); do
    position=$(cat "$work/primary")
    pid="${pids[position - 1]}"
    load failover --target "$1" --at "$all" --pid "$pid" --round "$round" --out "$json"
    wait "$pid" 2>/dev/null || true
    "${@:2}" "$position"
  done
  stop_all
}

if [[ "$3" == failover ]]; then
  failover lockstep renew_lockstep
  failover etcd restart_member start_etcd_member find_etcd
else
  # The reads come first, because the writes leave each system with other data.
  phase fill 1 "${systems[@]}"
  phase reads "$rounds" "${systems[@]}"
  LOCKSTEP_FAIL_FLUSH_WHILE="$work/flush-ms" phase slow_flushes 1 lockstep
  phase writes "$rounds" "${systems[@]}"
fi >&2
cat "$json"
