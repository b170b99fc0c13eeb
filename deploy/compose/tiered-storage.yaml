# One node that keeps old records in S3, here in SeaweedFS. Clients on this machine connect to localhost:9092, and other
# services of this file to kafka:19092. A topic uses the bucket if it has remote.storage.enable=true.
#   docker compose -f deploy/compose/tiered-storage.yaml up --wait
name: kts-tiered

# For a demonstration only. The store's ports are not published.
x-credentials: &credentials
  AWS_ACCESS_KEY_ID: kts
  AWS_SECRET_ACCESS_KEY: kts-demo-secret

services:
  seaweedfs:
    image: chrislusf/seaweedfs:4.18
    entrypoint: [weed, server, -s3, -ip=seaweedfs, -ip.bind=0.0.0.0, -dir=/var/lib/seaweedfs, -volume.max=0, -master.volumeSizeLimitMB=256]
    volumes: ['seaweedfs:/var/lib/seaweedfs']
    environment: *credentials
    # kts does not create buckets, so the health check creates this one if it is missing.
    healthcheck:
      test:
        - CMD-SHELL
        - >-
          wget -q -O /dev/null http://127.0.0.1:8333/healthz &&
          { echo s3.bucket.list | weed shell -master=seaweedfs:9333 | grep -qw kts ||
          { echo s3.bucket.create -name kts | weed shell -master=seaweedfs:9333; false; }; }
      interval: 5s
      retries: 24
  kafka:
    image: kts
    build: ../..
    depends_on:
      seaweedfs: { condition: service_healthy }
    # The listeners are not secured, so the port is published only on loopback.
    ports: ['127.0.0.1:9092:9092']
    volumes: ['kafka:/var/lib/kts']
    environment:
      <<: *credentials
      KAFKA_KTS_REMOTE_STORAGE_URL: s3://kts/demo?endpoint=http://seaweedfs:8333&region=us-east-1&path-style=true
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,DOCKER://kafka:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,DOCKER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: DOCKER
volumes:
  kafka:
  seaweedfs:
