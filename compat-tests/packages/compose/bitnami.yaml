# Bitnami's image has no command, a port variable and its own data folder.
services:
  store:
    image: ambry:VERSION-minio
    volumes: ["store:/bitnami/minio/data"]
    healthcheck:
      test: [CMD, mc, ls, local, "|", grep, videos]
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: the-root-password
      MINIO_API_PORT_NUMBER: 3902
      MINIO_DEFAULT_BUCKETS: videos
x-expect:
  folder: volumes/store
  port: 3902
  applications:
    - {keys: [admin, the-root-password], bucket: videos}
