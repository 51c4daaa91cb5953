# MongoDB from conda-forge, without mongos.
ARG BASE=debian:trixie-slim

FROM debian:trixie-slim AS files
WORKDIR /tmp
ARG VERSION=8.0
COPY install install.py rattler.txt mongodb-$VERSION.sha256 ./
RUN sh install mongodb-$VERSION.sha256 /opt/mongodb && rm /opt/mongodb/bin/mongos

FROM $BASE
COPY --from=files /opt/mongodb /opt/mongodb
ENV PATH=$PATH:/opt/mongodb/bin
USER nobody
