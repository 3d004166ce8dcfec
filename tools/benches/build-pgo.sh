#!/usr/bin/env bash
# Builds the fastest program, with profile-guided optimisation (PGO), as target/pgo/lockstep.
#
#   tools/benches/build-pgo.sh
#
# The script builds a program that counts its branches, runs a demo cluster with it under load, and builds again with these counts.
#
# It needs llvm-profdata of the LLVM version that `rustc -vV` names: `rustup component add llvm-tools`, or Debian's package
# llvm-VERSION. LLVM_PROFDATA names another one. The demo uses the ports of `lockstep demo` plus PORT_OFFSET (21000 by default).
set -euo pipefail
cd "$(dirname "$0")/../.."
unset "${!LOCKSTEP_@}" LLVM_PROFILE_FILE # These variables could lead the load to a real cluster, or the counts to another place.

say() {
  echo "--- $*" >&2
}
fail() {
  echo "!!! $*" >&2
  exit 1
}

(($# == 0)) || fail "tools/benches/build-pgo.sh takes no arguments. The first lines of the file explain it."
host=$(rustc --print host-tuple)
llvm=$(rustc -vV | sed -n 's/^LLVM version: \([0-9]*\).*/\1/p')
folder="$PWD/target/pgo"
lockstep="$folder/$host/dist/lockstep"
offset="${PORT_OFFSET:-21000}"

# Before the first build, which takes minutes. Another version of LLVM cannot read the counts.
profdata="${LLVM_PROFDATA:-$(rustc --print sysroot)/lib/rustlib/$host/bin/llvm-profdata}"
[[ -n "${LLVM_PROFDATA:-}" || -x "$profdata" ]] || profdata="llvm-profdata-$llvm"
[[ "$("$profdata" --version 2>/dev/null)" == *"LLVM version $llvm."* ]] ||
  fail "$profdata is missing, or is not of LLVM $llvm. Run \`rustup component add llvm-tools\`, or install Debian's package llvm-$llvm."

# build FLAG: with `--target`, the flag does not reach build scripts and macros. The encoded form allows spaces in a path.
build() {
  local flags
  read -r -a flags <<<"${RUSTFLAGS:-}"
  CARGO_ENCODED_RUSTFLAGS=$(IFS=$'\x1f' && flags+=("$1") && echo "${flags[*]}") \
    cargo build --quiet --profile dist --locked --bin lockstep --target "$host" --target-dir "$folder" >&2
}

demo=
# The demo ends its processes, and each of them writes its counts when it ends.
stop_demo() {
  [[ -z "$demo" ]] || { kill "$demo" 2>/dev/null && wait "$demo"; } || true
  demo=
  rm -rf "$folder/demo"
}
trap stop_demo EXIT
trap 'fail interrupted' INT TERM HUP

start_demo() {
  : >"$folder/demo.log"
  "$lockstep" demo --dir "$folder/demo" --fresh --yes --port-offset "$offset" >>"$folder/demo.log" 2>&1 </dev/null &
  demo=$!
  until grep --quiet '^Lockstep serves' "$folder/demo.log"; do
    kill -0 "$demo" 2>/dev/null || fail "the demo ended: $(tail -n 5 "$folder/demo.log")"
    sleep 0.2
  done
}

# The compiler optimises code that never ran for size. So the load covers more than posts.
train() {
  local config="$folder/demo/config/node-1.toml"
  export LOCKSTEP_GATEWAY="http://127.0.0.1:$((8080 + offset)),http://127.0.0.1:$((8081 + offset))"
  "$lockstep" bench --clients 1 --seconds 30
  "$lockstep" bench --clients 256 --seconds 3 --channels 100
  "$lockstep" bench --clients 256 --seconds 3 --sockets 4
  "$lockstep" bench --clients 64 --seconds 3 --work mixed --channels 10
  "$lockstep" bench --clients 8 --seconds 3 --rate 200 --follow 200
  "$lockstep" search absent
  "$lockstep" verify --config "$config"
  "$lockstep" backup --config "$config" "$folder/demo/backup"
}

say "builds the program that counts"
build "-Cprofile-generate=$folder/counts"
say "runs it under load, and writes the reports to $folder/load.log"
rm -rf "$folder/counts"
start_demo
train >"$folder/load.log"
stop_demo
"$profdata" merge --output "$folder/counts.profdata" "$folder/counts"
say "builds the optimised program"
build "-Cprofile-use=$folder/counts.profdata"
install "$lockstep" "$folder/lockstep" # Unlike the path of the builds, this path never holds the slow program that counts.
echo "$folder/lockstep"
