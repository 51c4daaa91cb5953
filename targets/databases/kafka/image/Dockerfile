# Kafka's official artifacts from Maven Central, on Debian's Java.
ARG BASE=debian:trixie-slim

# Maven, its plugin and JUnit (which the plugin's descriptor requires) come from Debian. Maven downloads only Kafka and its
# dependencies. They are verified by checksum, so a proxy's TLS certificate does not matter.
FROM debian:trixie-slim AS files
RUN apt-get update \
 && apt-get install -y --no-install-recommends maven libmaven-dependency-plugin-java junit4 junit5
ARG VERSION=4.4.0
COPY jars-$VERSION.sha256 /jars.sha256
# Otherwise Maven would use Debian's builds of some of these artifacts.
RUN cd /usr/share/maven-repo && sed 's#.*  \(.*\)/.*#\1#' /jars.sha256 | xargs rm -rf
RUN for artifact in org.apache.kafka:kafka_2.13:$VERSION org.apache.logging.log4j:log4j-slf4j-impl:2.25.5; do \
      mvn --batch-mode --no-transfer-progress -Dmaven.repo.local=/files -Dmaven.repo.local.tail=/usr/share/maven-repo \
        -Dmaven.resolver.transport=wagon -Dmaven.wagon.http.ssl.insecure=true \
        org.apache.maven.plugins:maven-dependency-plugin:3.8.1:get -Dartifact=$artifact || exit; \
    done \
 && cd /files && sha256sum --check --quiet /jars.sha256 \
 && mkdir /kafka && sed 's/.*  //' /jars.sha256 | xargs mv -t /kafka

FROM $BASE
RUN apt-get update \
 && apt-get install -y --no-install-recommends openjdk-21-jre-headless \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
COPY --from=files /kafka /opt/kafka/
# Run a node once to create a class data sharing archive, which speeds up later starts.
COPY start-node /tmp/
RUN cd /tmp && mkdir node \
 && { sh ./start-node node 1 1@127.0.0.1:7001 listeners=CLIENT://127.0.0.1:7000,CONTROLLER://127.0.0.1:7001 >log & } \
 && timeout 300 sh -c 'until grep -q "Kafka Server started" log; do sleep 1; done' \
 && kill $!; wait $!; test -e /opt/kafka/classes.jsa && rm -r node log start-node
USER nobody
