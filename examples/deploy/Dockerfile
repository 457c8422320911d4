# Image of a daemon. Build it in a checkout of hearsay:
#   npm pack && docker build -f examples/deploy/Dockerfile -t hearsay .
FROM node:26-alpine

# Process 1 must clean up the ended processes of `--on` commands.
RUN apk add --no-cache tini

COPY hearsay-*.tgz /tmp/
RUN npm install --global /tmp/hearsay-*.tgz && npm cache clean --force && rm /tmp/hearsay-*.tgz

# The node's data and control socket. Platforms that choose a user id use group 0.
RUN mkdir -m 770 /data
VOLUME /data
# Compiled code, and the generated HTTP token. A volume stays writable with --read-only.
RUN mkdir -m 770 /cache
VOLUME /cache
USER 1000:0

ENV HEARSAY_BIND=0.0.0.0:7946 \
    HEARSAY_DATA_DIR=/data \
    HEARSAY_HOME=/cache/home \
    HEARSAY_HTTP=127.0.0.1:8080 \
    HEARSAY_SOCKET=/data/agent.sock \
    XDG_CACHE_HOME=/cache/agent
EXPOSE 7946/tcp 7946/udp
# Without `-Y off`, the wget of BusyBox uses http_proxy, whatever no_proxy says.
HEALTHCHECK --start-period=60s \
    CMD ["wget", "-q", "-Y", "off", "-O", "/dev/null", "http://127.0.0.1:8080/v1/health/ready"]

# hearsay only uses a cache folder that belongs to its user, whose id isn't known before it runs.
ENTRYPOINT ["tini", "--", "sh", "-c", \
    "mkdir -m 700 /cache/agent 2>/dev/null; exec hearsay \"$@\"", "hearsay"]
CMD ["agent"]
