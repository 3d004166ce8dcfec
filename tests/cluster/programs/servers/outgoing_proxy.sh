#!/usr/bin/env bash
# Gives the network of network.sh an outside, which machine 1 reaches only through a proxy at 10.0.0.100:3128.
# Usage: bash outgoing_proxy.sh BUCKET_IP NAME=URL...
#
# It writes the settings of both proxies, and starts nginx, which serves each URL as https://NAME.example.net.
set -euo pipefail
[[ -n ${LOCKSTEP_TEST_INSIDE:-} ]] || { echo "This script changes /etc. Run it only inside network.sh." && exit 1; }

# Lockstep takes this address for a public one. It exists only in this namespace.
public=172.32.0.1
private=10.0.0.100
ip address add "$public/32" dev lo
ip -netns machine-1 route delete default

# The machine knows fewer names than the proxy, and the two disagree about `news`.
mkdir -p /etc/netns/machine-1
cat /etc/hosts - >/etc/netns/machine-1/hosts <<END
$public push.example.net ring.example.net news.example.net
$private intranet.example.net
END
cat >>/etc/hosts <<END
$public acme.example.net id.example.net wiki.example.net files.example.net blog.example.net
$private intranet.example.net hidden.example.net news.example.net
$1 plain.example.net
END

openssl req -x509 -days 90 -subj /CN=outside -addext 'subjectAltName=DNS:*.example.net' \
  -addext basicConstraints=critical,CA:FALSE -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc \
  -keyout outside-key.pem -out outside.pem 2>/dev/null

mkdir -p /var/lib/nginx
{
  cat <<'END'
events {}
http {
  access_log off;
  ssl_certificate outside.pem;
  ssl_certificate_key outside-key.pem;
  client_max_body_size 0;
  proxy_http_version 1.1;
  proxy_set_header host $host;
  proxy_set_header content-length $content_length;
END
  for site in "${@:2}"; do
    echo "server { listen $public:443 ssl; server_name ${site%%=*}.example.net;"
    # The password of the proxy must reach no server.
    echo "  if (\$http_proxy_authorization) { return 400; } location / { proxy_pass ${site#*=}; } }"
  done
  echo "}"
} >nginx.conf
nginx -c "$PWD/nginx.conf" -e /var/log/outside

# Both open tunnels only to port 443, and neither refuses a private address.
cat >tinyproxy.conf <<END
Listen $private
Port 3128
ConnectPort 443
BasicAuth chat sesame
END

mount -t tmpfs tmpfs /dev/shm
echo "chat:$(openssl passwd -apr1 sesame)" >squid.users
cat >squid.conf <<END
http_port $private:3128
auth_param basic program /usr/lib/squid/basic_ncsa_auth $PWD/squid.users
acl known proxy_auth REQUIRED
acl SSL_ports port 443
http_access deny CONNECT !SSL_ports
http_access allow known
visible_hostname proxy
pid_filename none
cache_log /dev/null
access_log none
pinger_enable off
END
