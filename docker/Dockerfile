# The image of a whole server, and of every process of a cluster: one binary on a minimal Debian, run by a user without rights.
# It needs no writable root. A server has its volume at /var/lib/lockstep, where commands find it. A process has its own at /data.
#
#   docker build --file docker/Dockerfile --tag lockstep .
#
# The first stage compiles the binary. Without a registry or a network, build the binary outside, and put it into the
# context with a list of certificate authorities. The stage then only copies them:
#
#   docker build --file docker/Dockerfile --tag lockstep --build-arg BUILDER=debian:bookworm-slim --build-arg READY=lockstep \
#     --build-arg AUTHORITIES=ca-certificates.crt DIR

# The builder's Debian must not be newer than the base's: the binary takes the C library from there.
ARG BASE=debian:bookworm-slim
# As rust-version in Cargo.toml.
ARG BUILDER=rust:1.100-bookworm

FROM ${BUILDER} AS build
# The path of a prebuilt binary in the context, if any.
ARG READY=
# The path of a file with certificate authorities in the context, if any.
ARG AUTHORITIES=
WORKDIR /build
COPY . .
RUN if [ -n "$READY" ]; then cp "$READY" /lockstep; else \
      cargo build --release --locked --bin lockstep && cp target/release/lockstep /lockstep; \
    fi && chmod 755 /lockstep
RUN cp "${AUTHORITIES:-/dev/null}" /authorities.pem
# The licence notices come from the sources, or from an unpacked archive. A bare binary has none.
RUN mkdir /doc && if [ -z "$READY" ]; then python3 tools/packaging/notices.py > /doc/copyright; \
    elif [ -d share/doc/lockstep ]; then cp share/doc/lockstep/copyright /doc; fi

# Outgoing TLS needs the public certificate authorities. The base image lacks them, and the builder's list is as old as its Rust.
FROM ${BASE} AS authorities
# The binary is copied so that the engine's cache keeps no list for a new one.
COPY --from=build /lockstep /authorities.pem /
RUN test -s /authorities.pem || { apt-get update && apt-get install --yes --no-install-recommends ca-certificates && \
      cp /etc/ssl/certs/ca-certificates.crt /authorities.pem; }

# An empty volume inherits its owner and permissions from this directory.
FROM ${BASE} AS directories
RUN install -d -o 10001 -g 10001 -m 700 /image/data /image/secret /server/lockstep

FROM ${BASE}
COPY --from=directories --chown=10001:10001 /image/ /
COPY --from=directories --chown=10001:10001 /server/ /var/lib/
COPY --from=build /lockstep /usr/local/bin/lockstep
COPY --from=authorities /authorities.pem /etc/ssl/certs/ca-certificates.crt
COPY --from=build /doc /usr/share/doc/lockstep
USER 10001:10001
WORKDIR /data
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/local/bin/lockstep"]
CMD ["--help"]
