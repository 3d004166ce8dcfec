#!/usr/bin/env bash
# Runs the commands for one server in docs/start/containers.md. Only their names and ports differ from the page.
# It needs an engine, curl and openssl. It publishes only on loopback, and removes what it creates.
#
# docker/test-server.sh IMAGE
set -Eeuo pipefail
cd "$(dirname "$0")/.."
source .ci/steps.sh

page=docs/start/containers.md image="$1" name="lockstep-server-$$" host=chat.example.com
# Below the ports that the kernel gives to outgoing connections.
port=$((20000 + $$ % 10000))
url="http://127.0.0.1:$port" client='' over_tls=()

remove_all() {
  docker rm --force "$name" || true
  docker volume rm "$name" || true
  docker network rm "$name-1" "$name-2" || true
  docker rmi "$name" || true
  rm -rf "$scratch"
} >/dev/null 2>&1
trap remove_all EXIT
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND" >&2; tail -n 30 "$scratch/log" >&2' ERR

# own HEADING BEGINNING: the printed command, on one line, with the names and ports of this test.
own() {
  printed "$page" "$1" | sed -z 's/\\\n//g' | grep -- "^$2" |
    sed -E "s/ chat / $name /; s/ lockstep:\// $name:\//; s/127.0.0.1:8080/127.0.0.1:$port/g; s| lockstep serve | $image serve |"
}

browser() {
  curl --silent --show-error --fail --noproxy '*' --cookie "$scratch/cookies" --cookie-jar "$scratch/cookies" \
    --header 'Content-Type: application/json' "${over_tls[@]}" "$url$1" "${@:2}"
}

has_the_message() { [[ "$(browser /v1/channels/general/messages)" == *"first words"* ]]; }

is_gone() { ! docker container inspect "$name"; }

# The host name and the address of the container.
identity() { docker inspect --format '{{.Config.Hostname}} {{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$name"; }

# serve [OPTION...]: runs the page's first `docker run`, with further options of the engine.
serve() {
  local command
  command="$(own '## One server' 'docker run')"
  [[ "$command" == *"--publish 127.0.0.1:$port:8080 "* ]]

  : >"$scratch/log" # The job in the background may empty it only after the first look at it.
  bash -c "exec ${command/docker run/docker run $*}" >"$scratch/log" 2>&1 &
  client=$!
  eventually grep "Lockstep serves at $url" "$scratch/log"
}

# The engine's client passes the signal on, as it does for Ctrl-C.
interrupt() {
  kill -TERM "$client"
  wait "$client"
  eventually is_gone
}

first_admin() {
  local link
  serve
  [[ "$(docker port "$name")" == "8080/tcp -> 127.0.0.1:$port" ]]
  [[ "$(browser /v1/channels --write-out '%{http_code}' 2>/dev/null || true)" == 401 ]]

  eventually grep "^$url/invite#" "$scratch/log"
  link="$(grep "^$url/invite#" "$scratch/log")"
  # The link's page sends this request.
  browser /v1/password --data "{\"secret\": \"${link##*/}\", \"password\": \"seven quiet harbours\"}" >/dev/null
  browser /v1/session | grep --only-matching '"admin":true'
  browser /v1/channels/general --request PUT >/dev/null
  browser /v1/channels/general/messages --data '{"text": "first words"}' >/dev/null

  eval "$(own '## One server' 'docker exec')" | grep "$url/invite#bob/"
}

# Each network has its own addresses.
replacement() {
  local before
  before="$(identity)"
  eval "$(own '### Upgrade the server' 'docker exec chat')"
  eval "$(own '### Upgrade the server' 'docker cp' | sed "s| chat:| $name:|; s| \.$| $scratch|")"
  [[ -s "$scratch/before-upgrade.backup" ]]
  interrupt
  docker build --quiet --tag "$name" - <<<"FROM $image"$'\nLABEL newer=yes'
  image="$name"
  docker network create "$name-1"
  docker network create "$name-2"

  serve --network "$name-1"
  [[ "$(identity)" != "${before% *} "* && "$(identity)" != *" ${before#* }" ]]
  has_the_message
  # A test has no terminal, so it confirms with the flag.
  eval "$(own '### Upgrade the server' 'docker exec -it' | sed 's/ -it / /') --yes"
  if grep '/invite#' "$scratch/log"; then false; fi
}

crash() {
  docker kill "$name"
  wait "$client" || true
  eventually is_gone
  serve
  has_the_message
  interrupt
}

# No authority reaches this test, so the server gets a certificate. The engine chooses the ports.
host_name() {
  local command network
  install -d -m 755 "$scratch/tls"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -subj /CN=test -addext "subjectAltName=DNS:$host" \
    -addext basicConstraints=critical,CA:FALSE -keyout "$scratch/tls/key.pem" -out "$scratch/tls/chain.pem" 2>/dev/null
  chmod 644 "$scratch/tls/key.pem"
  command="$(own '### With a host name' 'docker run' | sed -E 's/--publish [0-9]+:/--publish 127.0.0.1::/g')"

  # The page's network needs Docker 27, so the test checks only that the command uses it.
  [[ "$(own '### With a host name' 'docker network')" == 'docker network create --ipv6 chat-network' ]]
  [[ "$command" == *" --network chat-network "* ]]

  for network in "$name-1" "$name-2"; do
    eval "${command/--network chat-network/--network $network --volume $scratch/tls:/tls:ro}" \
      --certificate /tls/chain.pem --key /tls/key.pem
    url="https://$host"
    over_tls=(--cacert "$scratch/tls/chain.pem" --connect-to "::$(docker port "$name" 443/tcp)")
    # A session of plain HTTP does not count under HTTPS. The new session must outlast the first container.
    if [[ "$network" == "$name-1" ]]; then
      eventually browser /v1/session --data '{"handle": "admin", "password": "seven quiet harbours"}'
    fi
    eventually has_the_message
    eval "$(own '### Upgrade the server' 'docker stop' | sed "s/ chat$/ $name/")"
  done
}

for part in first_admin replacement crash host_name; do
  step "$part"
done
echo passed
