# Root may not change its user here, and serves all the same.
services:
  store:
    image: ambry:VERSION-minio
    volumes: ["store:/data"]
    cap_drop: [ALL]
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: the-root-password
      MINIO_DEFAULT_BUCKETS: first
x-expect:
  folder: volumes/store
  user: 0
  applications:
    - {keys: [admin, the-root-password], bucket: first}
