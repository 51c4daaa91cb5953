# Redis and Valkey from Debian, unless the base image has one of them. Each server binary includes Sentinel.
ARG BASE=debian:trixie-slim
FROM $BASE
RUN command -v redis-server || command -v valkey-server || { \
      apt-get update \
   && apt-get install -y --no-install-recommends redis-server valkey-server \
   && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb; }
USER nobody
