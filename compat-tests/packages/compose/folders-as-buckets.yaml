# The entry point makes the buckets as folders.
services:
  store:
    image: ambry:VERSION-minio
    entrypoint: sh
    command: -c 'mkdir -p /data/events /data/traces && minio server --address ":9000" /data'
    volumes: ["store:/data"]
    healthcheck:
      test: [CMD, curl, -f, "http://localhost:9000/minio/health/live"]
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: the-root-password
x-expect:
  folder: volumes/store
  applications:
    - {keys: [admin, the-root-password], bucket: events}
    - {keys: [admin, the-root-password], bucket: traces, region: auto}
