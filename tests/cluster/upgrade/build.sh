#!/bin/sh
# Builds release 1 out of this repository's history, once, and prints the path of its binary.
set -eu
commit=b1b80317852763ccb5558b16616c6ff4e0a98650
cd "$(dirname "$0")/../../.."
folder=$PWD/target/release-1
binary=$folder/target/debug/lockstep
if [ ! -x "$binary" ]; then
    if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
        echo "Release 1 is commit $commit, which this clone does not have. Run" \
            "\`git fetch --depth 1 origin $commit\`, or set LOCKSTEP_RELEASE_1 to a binary of release 1." >&2
        exit 1
    fi
    mkdir -p "$folder"
    git archive "$commit" | tar -x -C "$folder"
    # Optimised dependencies and debug information would more than double the time of this build.
    env -u CARGO_TARGET_DIR cargo build --locked --manifest-path "$folder/Cargo.toml" --target-dir "$folder/target" \
        --config 'profile.dev.package."*".opt-level=0' --config profile.dev.debug=false >&2
fi
echo "$binary"
