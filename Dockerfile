# One kts node. It listens on port 9092 and keeps its data in /var/lib/kts, or in a volume mounted at another image's path:
#   docker build -t kts . && docker run -p 127.0.0.1:9092:9092 -v kts:/var/lib/kts kts
# It accepts the variables, commands and paths of the Apache, Confluent, Bitnami, wurstmeister and Debezium images: see docs/guides/deploy/containers.md.

FROM node:26.15.1-slim AS build
WORKDIR /kts
COPY package.json package-lock.json .npmrc ./
RUN npm ci --include=dev --ignore-scripts --no-audit --no-fund
COPY . .
RUN npm pack --loglevel=error --pack-destination /tmp && mv /tmp/kts-*.tgz /tmp/kts.tgz

FROM node:26.15.1-slim
# Kerberos authentication uses the system's GSSAPI library.
RUN apt-get update && apt-get install --yes --no-install-recommends libgssapi-krb5-2 && rm -rf /var/lib/apt/lists/*
COPY --from=build /tmp/kts.tgz /tmp/kts.tgz
COPY scripts/image /tmp/image
RUN npm install --global --omit=dev --ignore-scripts --no-audit --no-fund /tmp/kts.tgz \
  && npm cache clean --force && sh /tmp/image/lay-out.sh node && rm -r /tmp/kts.tgz /tmp/image
# Docker creates missing host folders for root. With exactly these ids, every kts command first passes through
# scripts/image/bin/kts-drop-root, which hands over such folders and becomes the user node. Any other user is kept.
USER 0:1000
# The scripts of test libraries write to their working directory.
WORKDIR /home/appuser
VOLUME /var/lib/kts
EXPOSE 9092
# Makes the node listen on all interfaces and advertise localhost:9092 by default.
ENV KTS_CONTAINER=1 \
    PATH=/opt/kafka/bin:$PATH
# Recovering large logs can take hours, and Swarm restarts an unhealthy container. The first success ends the start period.
HEALTHCHECK --interval=10s --timeout=6s --start-period=6h --retries=3 CMD ["kts", "ready", "--timeout", "5s"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["kts"]
CMD ["server-start"]
