#!/usr/bin/env bash
# The audit of the tests: makes each wrong change of this folder in a copy of the sources, one at a time, and says which check
# is the first to fail. A change that no check notices fails the audit, and so does one that does not apply or not compile.
# (`tests/quick/tidy.rs` also checks that each patch still applies.)
#
#   tests/audit/run.sh [--only NAME[,NAME...]] [--part K/N]    # some: by the beginnings of their names; every N-th, from the K-th
#   tests/audit/run.sh --simulator                             # the simulator alone, on the changes that say it finds them (in its runs
#                                                              # for liveness, where they say that)
#
# The output is a table. A failed check counts only if it passes without the change. AUDIT_DIR names the folder
# for the copy and its build. The folder is kept to speed up the next run.
set -euo pipefail

root=$(cd "$(dirname "$0")/../.." && pwd)
dir=${AUDIT_DIR:-${TMPDIR:-/tmp}/lockstep-audit-$UID}
tree=$dir/tree
seeds=2000   # of the simulator
patience=600 # seconds for one check: a wrong change may make it endless
only='' part=0/1 mode=all

while [ $# -gt 0 ]; do
    case "$1" in
        --only) only=$2 && shift ;;
        --part) part=$2 && shift ;;
        --simulator) mode=simulator ;;
        *) sed -n '2,11s/^# \?//p' "$0" && exit 2 ;;
    esac
    shift
done

# Selects the patches by name, then by position.
wanted() {
    local patch prefix place=0 prefixes
    IFS=, read -ra prefixes <<<"${only:-,}"
    for patch in "$tree"/tests/audit/*.patch; do
        [ "$mode" != simulator ] || grep -q '^Simulator: ' "$patch" || continue
        for prefix in "${prefixes[@]}"; do
            [[ $(basename "$patch") == "$prefix"* ]] || continue
            [ $((place % ${part#*/})) -ne "${part%/*}" ] || echo "$patch"
            place=$((place + 1))
            break
        done
    done
}

# apply PATCH [OPTION...]
apply() {
    patch --quiet --force --no-backup-if-mismatch --fuzz=0 -p1 --directory "$tree" "${@:2}" <"$1" >/dev/null
}

# touches PATCH PATTERN
touches() {
    grep -qE "^[+]{3} b/($2)/" "$1"
}

# Files are as new as the copy (-m): else cargo would take an earlier change's build for this one's.
copy() {
    rm -rf "$tree"
    mkdir -p "$tree"
    tar -C "$root" --exclude=./target --exclude=./.git --exclude=./tests/fuzz/corpus --exclude=./tests/fuzz/artifacts -cf - . | tar -C "$tree" -xmf -
}

# Lists the checks for a patch, cheapest first: a name, cargo's arguments, and those of the program.
# The short ones run without optimisation, which would take minutes for each patch.
checks() {
    local plain='--config profile.dev.package.lockstep-protocol.opt-level=0 --config profile.dev.package.lockstep-sim.opt-level=0'
    local simulator='run -p lockstep-sim' kind='--no-story --threads 1'
    if grep -q '^Simulator: .*liveness' "$1"; then
        kind+=' --liveness'
    elif grep -q '^Simulator: .*older disks' "$1"; then
        kind+=' --rollback'
    fi
    if [ "$mode" = simulator ]; then
        echo "simulator:$simulator --profile bench:--seeds=0..$seeds $kind"
        return
    fi
    if touches "$1" crates/chat; then
        echo "chat's unit test:test -p lockstep-chat --lib:"
    fi
    if touches "$1" crates/protocol; then
        echo "story:test -p lockstep-sim --test scripts $plain:"
    fi
    if touches "$1" 'crates/protocol|crates/chat'; then
        echo "unit test:test -p lockstep-protocol --lib $plain:"
        sed -n "s/^Scenario: /scenario:test -p lockstep-sim --lib $plain:/p" "$1"
        echo "simulator:$simulator $plain:--seeds=0..200 $kind"
        echo "simulator:$simulator:--seeds=200..$seeds $kind"
        echo "simulator's test:test -p lockstep-sim --lib --test scripts:"
        echo "model:test -p lockstep-sim --test model:--include-ignored --skip large_"
    fi
    if touches "$1" 'actors|crates/protocol/src/storage'; then
        echo "actors' unit test:test -p lockstep-actors --lib:"
        echo "crash points:test -p lockstep-actors --test crash_points:"
    fi
}

# Extracts the cause from a failed check's output: a promise, a script and its line, or a test.
reason() {
    local story='^  [a-z0-9-]*: line [0-9]*: ' told='^  [a-z0-9-]*: ' count
    if grep -q '^seed [0-9]' "$dir/out"; then
        grep -m 1 '^seed [0-9]' "$dir/out" | cut -c 1-80
    elif grep -q "$story\|$told.*told" "$dir/out"; then
        grep "$story" "$dir/out" | sed 's/^  \([^:]*\): line \([0-9]*\).*/\1, line \2/' >"$dir/stories" || true
        grep "$told.*told" "$dir/out" | sed 's/^  \([^:]*\): .*/\1, as told/' >>"$dir/stories" || true
        count=$(wc -l <"$dir/stories")
        echo "$(head -n 1 "$dir/stories")$([ "$count" -eq 1 ] || echo " (and $((count - 1)) more)")"
    elif grep -q '^test .* FAILED$' "$dir/out"; then
        count=$(grep -c '^test .* FAILED$' "$dir/out")
        echo "$(sed -n 's/^test \(.*\) \.\.\. FAILED$/\1/p' "$dir/out" | head -n 1)$([ "$count" -eq 1 ] || echo " (and $((count - 1)) more)")"
    else
        tail -n 1 "$dir/out" | cut -c 1-80
    fi
}

# shellcheck disable=SC2086 # They are several words.
compile() {
    local command=${1/#run/build}
    (cd "$tree" && cargo ${command/#test/test --no-run}) >"$dir/out" 2>&1 </dev/null
}

# shellcheck disable=SC2086 # They are several words.
execute() {
    (cd "$tree" && timeout "$patience" cargo $1 -- $2) >"$dir/out" 2>&1 </dev/null
}

# Ends the audit unless the check that has just failed passes without a patch. Of the simulator, only the failed seed runs.
confirm() {
    local command=$1 arguments=$2 seed
    seed=$(sed -n '/^seed [0-9]/{s/^seed \([0-9]*\).*/\1/p;q}' "$dir/out")
    [ -z "$seed" ] || arguments="--seed=$seed ${arguments#* }"
    [ -z "${confirmed[$command $arguments]:-}" ] || return 0
    if ! { compile "$command" && execute "$command" "$arguments"; }; then
        echo "cargo $command -- $arguments fails without any patch: $(reason). Mend that first. See $dir/out" >&2
        exit 1
    fi
    confirmed[$command $arguments]=yes
}

# Runs checks with a patch until one fails. Sets `caught` to its name and `how` to the cause. Both are empty if all pass.
judge() {
    local name command arguments code=0
    caught='' how=''
    apply "$1" --dry-run || { how='does not apply' && return; }
    apply "$1"
    while IFS=: read -r name command arguments; do
        if ! compile "$command"; then
            how="does not compile: $(grep -m 1 '^error' "$dir/out" || true)"
            break
        fi
        execute "$command" "$arguments" || code=$?
        if [ "$code" -ne 0 ]; then
            caught=$name
            [ "$code" -ne 124 ] && how=$(reason) || how="no end in $patience s"
            break
        fi
    done < <(checks "$1")
    apply "$1" --reverse
    [ -z "$caught" ] || confirm "$command" "$arguments"
}

row() {
    printf '| %s | %s | %s | %s | %s |\n' "$@"
}

mkdir -p "$dir"
exec 9>"$dir/lock"
flock --nonblock 9 || { echo "another audit runs in $dir" && exit 2; }
export CARGO_TARGET_DIR=$dir/target CARGO_TERM_COLOR=never CARGO_PROFILE_DEV_DEBUG=false CARGO_INCREMENTAL=1 RUST_BACKTRACE=0
unset RUSTC_WORKSPACE_WRAPPER # A wrong change may cause warnings.
declare -A confirmed=()
copy
failed=0
row "wrong change" "breaks" "caught by" "which" "s"
row --- --- --- --- ---:
mapfile -t patches < <(wanted)
[ ${#patches[@]} -gt 0 ] || { echo "no patch in tests/audit fits these options" >&2 && exit 2; }
for patch in "${patches[@]}"; do
    name=$(basename "$patch" .patch) rule=$(sed -n '1s/: .*//p' "$patch") SECONDS=0
    judge "$patch"
    [ -n "$caught" ] || failed=1
    row "$name" "$rule" "${caught:-**nothing**}" "$how" "$SECONDS"
done
exit "$failed"
