# ZooKeeper from Debian. Only the library is installed, because the `zookeeper` package pulls in desktop dependencies.
ARG BASE=debian:trixie-slim
FROM $BASE
RUN apt-get update \
 && apt-get install -y --no-install-recommends openjdk-21-jre-headless libzookeeper-java \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
USER nobody
