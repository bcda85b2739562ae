# The image of nodes, routers and the command line; ops/docker/build lays out what it copies.
# A publisher names the base by digest: BASE=debian:bookworm-slim@sha256:… ops/docker/build
ARG BASE=debian:bookworm-slim
FROM $BASE AS system

# Remove the tools that install packages and create users or file systems. A container never needs them, and they add attack surface.
RUN dpkg --purge --force-depends --force-remove-essential --force-remove-protected \
      apt libapt-pkg6.0 gpgv debian-archive-keyring adduser passwd login e2fsprogs libext2fs2 libss2 logsave mount util-linux util-linux-extra \
      libgnutls30 libp11-kit0 libunistring2 libidn2-0 libhogweed6 libnettle8 libgcrypt20 libgpg-error0 libtasn1-6 libffi8 libgmp10 \
      libdb5.3 libsemanage2 libsemanage-common libsepol2 libstdc++6 libseccomp2 tzdata diffutils perl-base 2>&1 | grep -i error: || true; \
    rm -rf /var/lib/apt /var/cache/* /var/log/* && \
    echo 'pontoon:x:1001:0:Pontoon:/data:/usr/sbin/nologin' >>/etc/passwd && \
    mkdir -m 2775 /data && chown 1001:0 /data

COPY pontoon /opt/pontoon
# Create the JVM's class archive for quick starts now, because a running container could not write it.
RUN cd /opt/pontoon && jvm/archive $PWD/pontoon.jsa java/bin/java @jvm/libraries.options @jvm/node.options @jvm/container.options \
      -cp $PWD/pontoon.jar && ln -s /opt/pontoon/bin/pontoon /usr/local/bin/pontoon

# Flatten the image into one layer, so that deleted files are really gone.
FROM scratch
COPY --from=system / /

# A container's ports are published on purpose, and no client comes from its loopback: so protected mode is off, and without a password
# anyone who reaches a port can read and write all keys.
ENV PATH=/usr/local/bin:/usr/bin:/bin \
    PONTOON_DATA_DIR=/data \
    PONTOON_NODE_BIND=0.0.0.0 \
    PONTOON_ROUTER_BIND=0.0.0.0 \
    PONTOON_PROTECTED_MODE=no \
    PONTOON_METRICS_BIND=0.0.0.0 \
    PONTOON_METRICS_PORT=8080

USER 1001:0
WORKDIR /data
VOLUME /data
# Clients, peers, and /health, /ready and /metrics over HTTP.
EXPOSE 6379 7001 8080
STOPSIGNAL SIGTERM
ENTRYPOINT ["pontoon"]
CMD ["dev", "--nodes", "1", "--data", "/data"]

ARG VERSION=unknown
ARG REVISION=unknown
ARG CREATED=unknown
ARG BASE=debian:bookworm-slim
ARG BASE_DIGEST=unknown
LABEL org.opencontainers.image.title="Pontoon" \
      org.opencontainers.image.description="A strongly consistent, sharded, in-memory key-value database that speaks the Redis protocol" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION" \
      org.opencontainers.image.created="$CREATED" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.base.name="$BASE" \
      org.opencontainers.image.base.digest="$BASE_DIGEST"
