#!/usr/bin/env bash
# Stands in for curl, which the normal tests may not need. It sends what curl would, and knows only the README's options.
set -euo pipefail

method='' url='' body='' headers=''
while (($#)); do
  case "$1" in
    -s) ;;
    -X) method="$2" && shift ;;
    -H) headers+="$2"$'\r\n' && shift ;;
    -d) body="$2" && shift ;;
    -*) echo "curl.sh does not know $1" >&2 && exit 2 ;;
    *) url="$1" ;;
  esac
  shift
done

if [[ -n "$body" ]]; then
  method="${method:-POST}"
  headers+=$'Content-Type: application/x-www-form-urlencoded\r\n'"Content-Length: ${#body}"$'\r\n'
fi

host="${url%%/*}"
exec 3<>"/dev/tcp/${host/://}"
printf '%s /%s HTTP/1.1\r\nHost: %s\r\nAccept: */*\r\nConnection: close\r\n%s\r\n%s' \
  "${method:-GET}" "${url#*/}" "$host" "$headers" "$body" >&3
sed $'1,/^\r$/d' <&3
