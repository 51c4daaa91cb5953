# CouchDB from conda-forge.
ARG BASE=debian:trixie-slim

FROM debian:trixie-slim AS files
WORKDIR /tmp
COPY install install.py rattler.txt couchdb.sha256 ./
RUN sh install couchdb.sha256 /opt/couchdb

FROM $BASE
COPY --from=files /opt/couchdb /opt/couchdb
USER nobody
