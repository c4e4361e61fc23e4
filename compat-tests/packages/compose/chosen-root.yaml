# The file asks for root.
services:
  store:
    image: ambry:VERSION-minio
    command: server /data --console-address ":9001"
    volumes: ["./store:/data"]
    user: "0"
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: the-root-password
      MINIO_DEFAULT_BUCKETS: first
x-expect:
  folder: volumes/store
  user: 0
  applications:
    - {keys: [admin, the-root-password], bucket: first}
