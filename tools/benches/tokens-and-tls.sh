#!/usr/bin/env bash
# How much slower posts are with tokens, and with TLS on all connections. Three clusters run side by side on this machine: one without
# either, one that is closed, and one with TLS at the client ports and between the processes. They get the same load in turns.
#
#   tools/benches/tokens-and-tls.sh [--quick] [--rounds N] [--seconds N] [--clients N] [--port-offset N]
#
# --quick        one short round, to see that all of it works; its figures mean little
# --rounds       how often each cluster is measured (9 by default)
# --seconds      how long each time (4 by default)
# --clients      how many clients post at once (256 by default)
# --port-offset  added to the ports of a demo (20000 by default)
#
# The table goes to standard output, progress to standard error. LOCKSTEP names a built program; without it, the profile dist is built.
# BENCH_DIR holds the temporary data (/var/tmp by default). The exit code is 1 if the slowdown exceeds its limit.
set -euo pipefail

root=$(cd "$(dirname "$0")/../.." && pwd)
rounds=9 seconds=4 clients=256 offset=20000
warm=4 # The TLS connections of all clients must be open before the measurement.
kinds=(plain tokens tls)

usage() {
  sed -n 's/^# \{0,1\}//;2,15p' "$0" >&2
  exit 2
}
while (($#)); do
  case "$1" in
    --quick) rounds=1 seconds=1 ;;
    --rounds) rounds="${2:?}" && shift ;;
    --seconds) seconds="${2:?}" && shift ;;
    --clients) clients="${2:?}" && shift ;;
    --port-offset) offset="${2:?}" && shift ;;
    *) usage ;;
  esac
  shift
done

say() {
  echo "--- $*" >&2
}
fail() {
  echo "!!! $*" >&2
  exit 2
}

declare -A pids=() urls=() tokens=()
work=

# A demo that is told to stop ends its processes.
finish() {
  local code=$? pid
  trap - EXIT
  trap '' INT TERM HUP
  for pid in "${pids[@]}"; do
    kill "$pid" 2>/dev/null || true
  done
  for pid in "${pids[@]}"; do
    wait "$pid" 2>/dev/null || true
  done
  [[ -z "$work" ]] || rm -rf "$work"
  exit "$code"
}
trap finish EXIT
trap 'fail interrupted' INT TERM HUP

if [[ -z "${LOCKSTEP:-}" ]]; then
  say "builds"
  (cd "$root" && cargo build --quiet --profile dist --locked --bin lockstep)
  LOCKSTEP="$root/target/dist/lockstep"
fi
work=$(mktemp -d "${BENCH_DIR:-/var/tmp}/lockstep-bench.XXXXXX")

# start KIND OPTION...: a demo with these options, until it serves. Variables before the call are settings of all its processes.
start() {
  local kind="$1" first=$((8080 + offset))
  shift
  "$LOCKSTEP" demo --dir "$work/$kind" --port-offset "$offset" "$@" >"$work/$kind.log" 2>&1 </dev/null &
  pids[$kind]=$!
  local said
  until said=$(grep '^Lockstep serves' "$work/$kind.log"); do
    kill -0 "${pids[$kind]}" 2>/dev/null || fail "the cluster \`$kind\` ended: $(tail -n 5 "$work/$kind.log")"
    sleep 0.2
  done
  [[ "$said" == *"with 3 of 3"* ]] || fail "the cluster \`$kind\` is not whole: $said"
  urls[$kind]="http://127.0.0.1:$first,http://127.0.0.1:$((first + 1))"
  offset=$((offset + 200))
}

say "starts three clusters"
start plain
# The usual limit of requests would end the measurement. They are still counted, as in every closed cluster.
LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX=1000000 start tokens --accounts
# The primary looks each token up once for a batch of posts. So several clients have different ones.
for ((number = 1; number <= 32; number++)); do
  tokens[tokens]+=",$("$LOCKSTEP" token create admin "bench $number" --config "$work/tokens/config/node-1.toml")"
done
"$LOCKSTEP" init "$work/keys" --nodes 127.0.0.1 --gateways 127.0.0.1 >/dev/null
keys="$work/keys/node-1"
LOCKSTEP__GATEWAY__TLS_CERTIFICATE="$keys/certificate.pem" LOCKSTEP__GATEWAY__TLS_KEY="$keys/key.pem" \
  LOCKSTEP__CLUSTER__TLS_CERTIFICATE="$keys/certificate.pem" LOCKSTEP__CLUSTER__TLS_KEY="$keys/key.pem" \
  LOCKSTEP__CLUSTER__TLS_AUTHORITY="$keys/authority.pem" LOCKSTEP__CLUSTER__TLS_REQUIRED=true start tls
urls[tls]="${urls[tls]//http:/https:}"

# measure KIND: a line with the rate, the latencies in ms, and the CPU seconds of the servers and the clients for 1,000 posts.
measure() {
  local kind="$1" report="$work/report.json"
  LOCKSTEP_TOKEN="${tokens[$kind]:-}" SSL_CERT_FILE="$keys/authority.pem" "$LOCKSTEP" bench --json --clients "$clients" \
    --warm-up "$warm" --seconds "$seconds" --gateway "${urls[$kind]}" --dir "$work/$kind" >"$report" || fail "the bench of \`$kind\` failed"
  grep -q '"errors": {}' "$report" || fail "requests of \`$kind\` failed: $(grep -A 3 '"errors"' "$report")"
  awk -v round="$round" -v kind="$kind" '
    { value = $2; gsub(/[",]/, "", value) }
    $1 == "\"per_second\":" { rate = value }
    $1 == "\"p50_us\":" { p50 = value / 1000 }
    $1 == "\"p99_us\":" { p99 = value / 1000 }
    $1 == "\"process\":" { is_client = value == "bench" }
    $1 == "\"cpu_s_per_1000\":" { if (is_client) client += value; else servers += value }
    END { print round, kind, rate, p50, p99, servers, client }' "$report" >>"$work/figures"
}

for ((round = 0; round < rounds; round++)); do
  say "round $((round + 1)) of $rounds (${SECONDS} s)"
  # Each round begins with another cluster.
  for place in 0 1 2; do
    measure "${kinds[(round + place) % 3]}"
  done
done

echo "$rounds rounds of $seconds s each, $clients clients, $(nproc) cores, $(date --utc +%F); load average at the end: $(cut -d ' ' -f 1 /proc/loadavg)"
echo
awk '
  function spread(values, count, form,    i, j, kept, middle) {
    for (i = 2; i <= count; i++) {
      kept = values[i]
      for (j = i - 1; j > 0 && values[j] > kept; j--) values[j + 1] = values[j]
      values[j + 1] = kept
    }
    middle = (values[int((count + 1) / 2)] + values[int(count / 2) + 1]) / 2
    median = middle
    return sprintf(form " (" form "-" form ")", middle, values[1], values[count])
  }
  function column(kind, field, form,    i, values) {
    for (i = 0; i < rounds; i++) values[i + 1] = figure[i, kind, field]
    return spread(values, rounds, form)
  }
  function row(kind, name, least,    i, values, ratio, verdict) {
    for (i = 0; i < rounds; i++) values[i + 1] = figure[i, kind, 3] / figure[i, "plain", 3]
    ratio = spread(values, rounds, "%.2f")
    verdict = median >= least ? "yes" : "NO"
    if (median < least) missed = 1
    if (kind == "plain") ratio = verdict = ""
    else verdict = sprintf("%.2f: %s", least, verdict)
    printf "| %s | %s | %s | %s | ", name, column(kind, 3, "%.0f"), ratio, verdict
    column(kind, 4, "%.2f"); printf "%.2f | ", median
    column(kind, 5, "%.1f"); printf "%.1f | ", median
    column(kind, 6, "%.3f"); printf "%.3f / ", median
    column(kind, 7, "%.3f"); printf "%.3f |\n", median
  }
  { for (i = 3; i <= NF; i++) figure[$1, $2, i] = $i; rounds = $1 + 1 }
  END {
    print "| cluster | posts/s | ratio | at least | p50 ms | p99 ms | CPU s per 1,000 posts: servers / client |"
    print "| --- | --- | --- | --- | --- | --- | --- |"
    row("plain", "without either", 0)
    row("tokens", "with tokens", 0.95)
    row("tls", "with TLS on all connections", 0.75)
    exit missed
  }' "$work/figures"
