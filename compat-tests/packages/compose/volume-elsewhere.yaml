# A named volume at a path that the image does not have belongs to root.
services:
  store:
    image: ambry:VERSION-minio
    command: minio server /export
    volumes: ["store:/export"]
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: the-root-password
  init:
    image: ambry:VERSION-minio
    depends_on: [store]
    command: mb --ignore-existing --with-versioning s3/media
    environment:
      MC_HOST_s3: http://admin:the-root-password@store:9000
x-expect:
  folder: volumes/store
  applications:
    - {keys: [admin, the-root-password], bucket: media}
