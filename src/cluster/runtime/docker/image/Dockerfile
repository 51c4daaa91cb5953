# The image of a node's holder: Node.js for the agent, nftables for partitions, and the tools that start the server, skew
# its clock, break its disk, delay its packets and reset its connections. iptables feeds the packet queue, because nft
# cannot do that on every kernel. It is also the image of replicas, and of servers that name no other.
FROM debian:trixie-slim AS compiler
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev libfuse3-dev

FROM debian:trixie-slim AS base
LABEL splitbrain=image
RUN apt-get update \
 && apt-get install -y --no-install-recommends nodejs nftables iptables \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb \
 && useradd --create-home --uid 1000 splitbrain

FROM compiler AS tools
COPY *.c *.h /src/
WORKDIR /src
RUN mkdir /out && compile() { gcc -static -s -O2 -D_FILE_OFFSET_BITS=64 -Wall -Wextra -Werror "$@"; } \
 && compile -o /out/launcher launcher.c \
 && compile -o /out/skew-clock skew-clock.c \
 && compile -o /out/faulty-disk faulty-disk*.c -lfuse3 \
 && compile -o /out/reset-connections reset-connections.c \
 && compile -o /out/late-packets late-packets.c

FROM base
COPY --from=tools /out/ /usr/local/bin/
