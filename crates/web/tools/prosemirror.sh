#!/bin/sh
# Rebuilds app/vendor/prosemirror, with its types, from the packages of Debian unstable. It installs nothing.
# Debian keeps only the newest version, so the download fails once one of these is replaced. Then review and raise it.
set -eu

pinned="node-prosemirror-history=1.5.1-1 node-prosemirror-model=1.25.12+~cs2.1.1-1 node-prosemirror-state=1.4.4-2
  node-prosemirror-transform=1.12.4-1 node-prosemirror-view=1.42.8-1 node-rope-sequence=1.3.4-1"

target=$(cd "$(dirname "$0")/../app/vendor" && pwd)/prosemirror
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"

unstable() {
  apt-get -o Dir::Etc::sourcelist="$work/sources.list" -o Dir::Etc::sourceparts=- \
    -o Dir::State::lists="$work/lists" -o Dir::Cache="$work" "$@"
}
mkdir -p lists/partial
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian sid main" > sources.list
unstable update
# shellcheck disable=SC2086 # Each word is a package.
unstable download esbuild $pinned
for package in *.deb; do dpkg --extract "$package" root; done
versions=$(for package in node-*.deb; do dpkg-deb --show --showformat "\${Package} \${Version}, " "$package"; done)
modules=root/usr/share/nodejs

cat > entry.js <<'END'
export { closeHistory, history, redo, undo } from "prosemirror-history";
export { Fragment, Schema } from "prosemirror-model";
export { EditorState, TextSelection } from "prosemirror-state";
export { EditorView } from "prosemirror-view";
END

mkdir -p "$target"
NODE_PATH=$modules root/usr/bin/esbuild entry.js \
  --bundle --minify --format=esm --target=es2022 --outfile="$target/prosemirror.js" \
  --banner:js="// @ts-nocheck
// @ts-self-types=\"./prosemirror.d.ts\"
// Built by crates/web/tools/prosemirror.sh from ${versions%, }."
for folder in root/usr/share/doc/node-*; do cat "$folder/copyright" && echo; done > "$target/LICENSE"

# The types import each other as files.
with_paths() { sed -E "s/ from ['\"](prosemirror-[a-z]+|orderedmap)['\"];/ from \".\/\1.d.ts\";/" "$@"; }
for folder in "$modules"/prosemirror-* "$modules/prosemirror-model/node_modules/orderedmap"; do
  with_paths "$folder/dist/index.d.ts" > "$target/$(basename "$folder").d.ts"
done
with_paths entry.js - > "$target/prosemirror.d.ts" <<'END'
export type { DOMOutputSpec, Mark, MarkSpec, MarkType, Node } from "prosemirror-model";
export type { EditorState as State, Transaction } from "prosemirror-state";
END
