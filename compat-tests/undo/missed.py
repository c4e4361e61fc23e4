"""A key on MinIO's drives that cannot be copied when a client deletes it."""

from stores import connect

PLACE, CONTENT = {"Bucket": "missed", "Key": "key"}, bytes(range(256)) * 1000


class MissedKey:
    def __init__(self, minio):
        self._minio, s3 = minio, connect(minio.url, minio.s3.keys)
        s3.create_bucket(Bucket="missed")
        s3.put_object(**PLACE, Body=CONTENT)

    def delete(self, store):
        (part,) = self._minio.folder.glob("*/missed/key/*/part.1")
        away = part.rename(self._minio.folder / "away")
        store.root.delete_object(**PLACE)
        away.rename(part)

    def check(self, store):
        """Follows the advice of the restore."""
        server = store.server
        assert "failed 'key'" in (printed := server.ctl("undo", "restore", "missed").exits(1).output()), printed
        assert "undo has no copy" in (printed := server.free().exits(1).output()), printed
        server.settle()
        server.ctl("import", "start", "--from", "drives", "--bucket", "missed", "--restore", "--wait").exits(0)
        assert store.root.get_object(**PLACE)["Body"].read() == CONTENT
        assert "failed" not in (printed := server.ctl("undo", "restore", "missed").exits(0, 1).output()), printed
