# The image of a node's container: Node for the replica and its agent, nftables for partitions, and the tools that skew
# clocks, break disks and delay packets. iptables feeds the packet queue, because nft cannot do that on every kernel.
# The replica's code is copied into each container instead, so changing it needs no rebuild.
FROM debian:trixie-slim AS tools
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev libfuse3-dev
COPY wrong-clock.c faulty-disk.c late-packets.c /
RUN gcc -shared -fPIC -O2 -fno-stack-protector -Wall -Wextra -Werror -o /wrong-clock.so /wrong-clock.c \
 && gcc -static -O2 -D_FILE_OFFSET_BITS=64 -Wall -Wextra -Werror -o /faulty-disk /faulty-disk.c -lfuse3 \
 && gcc -static -O2 -Wall -Wextra -Werror -o /late-packets /late-packets.c

FROM debian:trixie-slim
LABEL splitbrain=image
RUN apt-get update \
 && apt-get install -y --no-install-recommends nodejs nftables iptables \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb \
 && mkdir /splitbrain
COPY --from=tools /wrong-clock.so /usr/local/lib/
COPY --from=tools /faulty-disk /late-packets /usr/local/bin/
WORKDIR /splitbrain
