# Cassandra's official artifacts from Maven Central, on Debian's Java.
ARG BASE=debian:trixie-slim

# Maven, its plugin and JUnit (which the plugin's descriptor requires) come from Debian. Maven downloads only Cassandra and
# its dependencies. They are verified by checksum, so a proxy's TLS certificate does not matter.
FROM debian:trixie-slim AS files
RUN apt-get update \
 && apt-get install -y --no-install-recommends maven libmaven-dependency-plugin-java junit4 junit5
COPY jars.sha256 /
# Otherwise Maven would use Debian's builds of some of these artifacts.
RUN cd /usr/share/maven-repo && sed 's#.*  \(.*\)/.*#\1#' /jars.sha256 | xargs rm -rf com/google/guava/guava-parent/32.0.1-jre
RUN mvn --batch-mode --no-transfer-progress -Dmaven.repo.local=/files -Dmaven.repo.local.tail=/usr/share/maven-repo \
      -Dmaven.resolver.transport=wagon -Dmaven.wagon.http.ssl.insecure=true \
      org.apache.maven.plugins:maven-dependency-plugin:3.8.1:get -Dartifact=org.apache.cassandra:cassandra-all:5.0.9 \
 && cd /files && sha256sum --check --quiet /jars.sha256 \
 && mkdir /cassandra && sed 's/.*  //' /jars.sha256 | xargs mv -t /cassandra

FROM $BASE
# Cassandra 5 needs Java 11 or 17, which Debian 12 has but Debian 13 does not.
RUN find /etc/apt/sources.list* -type f | xargs sed -i 's/trixie/bookworm/' \
 && apt-get update \
 && apt-get install -y --no-install-recommends openjdk-17-jre-headless \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
COPY --from=files /cassandra /opt/cassandra/
# Run a node once to create a class data sharing archive, which speeds up later starts.
COPY start-node logback.xml /tmp/
RUN cd /tmp && mkdir node \
 && { JDK_JAVA_OPTIONS=-XX:ArchiveClassesAtExit=/opt/cassandra.jsa sh ./start-node /tmp/node 127.0.0.1 dc1 \
        'listen_address: 127.0.0.1' 'storage_port: 27000' \
        'native_transport_port: 27001' 'initial_token: 0' 'commitlog_sync: batch' >log & } \
 && until grep -q 'jump to NORMAL' log; do kill -0 $! && sleep 1 || exit; done \
 && kill $!; wait $!; test -e /opt/cassandra.jsa && rm -r node log start-node logback.xml
ENV JDK_JAVA_OPTIONS=-XX:SharedArchiveFile=/opt/cassandra.jsa
USER nobody
