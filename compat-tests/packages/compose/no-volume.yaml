# The folder lies in the container itself.
services:
  store:
    image: ambry:VERSION-minio
    command: server /srv/objects
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: the-root-password
      MINIO_DEFAULT_BUCKETS: first
x-expect:
  folder: store/upper/srv/objects
  applications:
    - {keys: [admin, the-root-password], bucket: first}
