# Image for one node, configured by environment variables. `docker run minichain start --help` lists all settings.
# Works with the classic builder and with BuildKit.
ARG NODE_IMAGE=docker.io/library/node:24-bookworm-slim

FROM ${NODE_IMAGE} AS packages
WORKDIR /app
COPY package.json package-lock.json .npmrc ./
COPY scripts/node scripts/node
RUN npm ci --no-audit --no-fund

FROM packages AS build
COPY LICENSE nest-cli.json .swcrc tsconfig.json tsconfig.build.json buf.yaml buf.gen.yaml ./
COPY proto proto
COPY scripts scripts
COPY src src
# The node serves minichain.html, in which a learner plays the lesson that needs a cluster.
RUN node scripts/build.mjs && node scripts/build.mjs tab
# These files come after the build, so that a change to the manual does not repeat it.
COPY CHANGELOG.md README.md SECURITY.md ./
COPY deploy deploy
COPY docs docs
COPY examples examples
COPY test/claims.md test/
# Collect the package's files, minichain.html, and the native packages, which are not bundled.
# They keep the clone's modes, which after a umask such as 027 would exclude the image's user.
RUN npm pack --silent --ignore-scripts --pack-destination /tmp \
 && mkdir /tmp/app \
 && tar -xzf /tmp/minichain-*.tgz -C /tmp/app --strip-components=1 \
 && cp --parents dist/tab/minichain.html /tmp/app/ \
 && sh scripts/copy-native.sh "linux-$(node -p process.arch)" /tmp/app \
 && install -D -t /tmp/app/host scripts/export.sh \
 && cp --parents .npmrc package.json package-lock.json scripts/node/package.json /tmp/app/host \
 && chmod -R a+rX /tmp/app

FROM ${NODE_IMAGE}
# Use tini as PID 1, because Node.js as PID 1 would ignore a SIGTERM that arrives before its handlers are installed.
RUN apt-get update \
 && apt-get install -y --no-install-recommends tini \
 && rm -rf /var/lib/apt/lists/* \
 && ln -s /app/scripts/minichain.mjs /usr/local/bin/minichain \
 && install -d -o 1000 -g 1000 -m 711 /data
# Other users may enter /data, because it is also the working directory under `docker run --user`. They can neither
# list it nor read the database.
# A new volume inherits the owner of its mount point. docker-compose.yml mounts a volume at /lab,
# deploy/compose.members.yml one at /founding, and /private is for node.private_dir.
RUN install -d -o 1000 -g 1000 /lab /founding && install -d -o 1000 -g 1000 -m 700 /private
COPY --from=build /tmp/app /app

ENV NODE_ENV=production \
    MINICHAIN_NODE_DATA_DIR=/data \
    MINICHAIN_NODE_HTTP_HOST=0.0.0.0 \
    MINICHAIN_NODE_P2P_HOST=0.0.0.0 \
    MINICHAIN_NODE_LOG_FORMAT=json
VOLUME /data
WORKDIR /data
EXPOSE 8091 9091
# This is the base image's `node` user. The id is numeric so that Kubernetes can verify that it is not root.
USER 1000:1000
# The check prints the response, so that `docker inspect` shows why a node is not ready. It avoids `fetch`, which blocks
# some ports, and it must bypass any proxy set in the environment.
# It falls back to HTTPS, which a configuration file may have turned on. It does not verify the certificate, which need
# not list the loopback address: the request stays in the container and carries no token.
HEALTHCHECK --interval=5s --timeout=5s --start-period=30s --retries=3 CMD ["node", "-e", "\
  const { MINICHAIN_NODE_HTTP_PORT: port, MINICHAIN_HTTP_TLS_CERT: cert } = process.env; \
  const request = { host: '127.0.0.1', port: port || 8091, path: '/health/ready', agent: false, rejectUnauthorized: false }; \
  const check = (scheme) => require('node:' + scheme).get(request, (response) => { \
    if (scheme === 'http' && response.statusCode === 400) { response.resume(); return check('https'); } \
    process.exitCode = response.statusCode === 200 ? 0 : 1; \
    response.pipe(process.stdout); \
  }).on('error', (error) => { \
    if (scheme === 'http' && error.code === 'ECONNRESET') return check('https'); \
    console.log(String(error)); \
    process.exitCode = 1; \
  }); \
  check(cert ? 'https' : 'http');"]
ENTRYPOINT ["tini", "--", "minichain"]
CMD ["start"]

ARG VERSION=local
ARG REVISION=unknown
LABEL org.opencontainers.image.title="minichain" \
      org.opencontainers.image.description="A proof-of-work blockchain that a person can run, break and read" \
      org.opencontainers.image.licenses="MIT" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
