# RabbitMQ from Debian, with the data directories of a three-node cluster, because cluster formation is slow.
ARG BASE=debian:trixie-slim
FROM $BASE
# Every start reads all plugins, even disabled ones. Removing them halves the startup time.
RUN apt-get update \
 && apt-get install -y --no-install-recommends rabbitmq-server \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb \
 && find /usr/lib/rabbitmq/lib/*/plugins -maxdepth 1 -name 'rabbitmq_*' \
    ! -name 'rabbitmq_prelaunch-*' ! -name 'rabbitmq_peer_discovery_common-*' -exec rm -r {} +
COPY start-node join-nodes /tmp/
# Nodes authenticate each other with the Erlang cookie in their home directory.
ENV HOME=/var/lib/rabbitmq
RUN echo splitbrain >~/.erlang.cookie && chmod 400 ~/.erlang.cookie \
 && cd /tmp && sh ./join-nodes && rm start-node join-nodes \
 && chown -R rabbitmq: ~ /var/log/rabbitmq
USER rabbitmq
