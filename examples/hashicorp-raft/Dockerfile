FROM scratch
COPY kv /kv
USER 1234
ENTRYPOINT ["/kv"]
