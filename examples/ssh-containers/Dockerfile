# A typical server: a service, a firewall, and SSH for administering both.
FROM debian:trixie-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends iptables openssh-server procps python3 \
 && rm -rf /var/lib/apt/lists/* \
 && mkdir -p /run/sshd /data
COPY python-primary-backup/notes.py /srv/
COPY ssh-containers/start-notes /usr/local/bin/
COPY ssh-containers/key.pub /root/.ssh/authorized_keys
RUN chmod 600 /root/.ssh/authorized_keys && chmod +x /usr/local/bin/start-notes
CMD ["sh", "-c", "start-notes && exec /usr/sbin/sshd -D"]
