#!/bin/sh
# Rebuilds app/vendor/prosemirror from the packages of Debian 12. It installs nothing.
set -eu

target=$(cd "$(dirname "$0")/../app/vendor" && pwd)/prosemirror
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"

apt-get download esbuild node-prosemirror-model node-prosemirror-state node-prosemirror-transform node-prosemirror-view
for package in *.deb; do dpkg --extract "$package" root; done
versions=$(for package in node-*.deb; do dpkg-deb --show --showformat "\${Package} \${Version}, " "$package"; done)

cat > entry.js <<'END'
export { Fragment, Schema } from "prosemirror-model";
export { EditorState, TextSelection } from "prosemirror-state";
export { EditorView } from "prosemirror-view";
END

mkdir -p "$target"
NODE_PATH=root/usr/share/nodejs root/usr/bin/esbuild entry.js \
  --bundle --minify --format=esm --main-fields=module,main --outfile="$target/prosemirror.js" \
  --banner:js="// @ts-nocheck
// @ts-self-types=\"./prosemirror.d.ts\"
// Built by crates/web/tools/prosemirror.sh from ${versions%, }."
for folder in root/usr/share/doc/node-prosemirror-*; do cat "$folder/copyright" && echo; done > "$target/LICENSE"
