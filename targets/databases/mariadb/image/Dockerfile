# MariaDB and Galera from Debian, with a template data directory that each node copies, because creating one takes seconds.
ARG BASE=debian:trixie-slim
FROM $BASE
RUN apt-get update \
 && apt-get install -y --no-install-recommends mariadb-server galera-4 rsync \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb /var/lib/mysql/*
COPY --chown=mysql server.cnf objects.sql /etc/splitbrain/
USER mysql
RUN mariadb-install-db --defaults-file=/etc/splitbrain/server.cnf --datadir=/var/lib/mysql/empty \
    --skip-test-db --extra-file=/etc/splitbrain/objects.sql
