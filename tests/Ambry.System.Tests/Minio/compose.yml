# A set-up written for MinIO. Nothing in it knows of Ambry.
services:
  storage:
    image: minio/minio
    command: server /data --address ":9000" --console-address ":9001"
    ports:
      - "9000:9000"
      - "9001:9001"
    volumes:
      - storage:/data
    environment:
      MINIO_ROOT_USER: minioadmin
      MINIO_ROOT_PASSWORD: minioadmin
      MINIO_DEFAULT_BUCKETS: uploads,assets:download,inbox:upload,minio:public
      MINIO_DOMAIN: example.test
      MINIO_SERVER_URL: http://files.example.test
      MINIO_UPDATE: "off"
      MINIO_NOTIFY_WEBHOOK_ENABLE_PRIMARY: "on"
    healthcheck:
      test: ["CMD", "curl", "-f", "http://localhost:9000/minio/health/live"]
      interval: 5s
      retries: 5

volumes:
  storage:
