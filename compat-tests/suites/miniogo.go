// The S3 calls of a kopia repository with retention, made through kopia's S3 library. This is not kopia itself.
// The last check uses MinIO's extensions.
package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/encrypt"
)

const pack = "repository/p0123"

var (
	ctx     = context.Background()
	bucket  = fmt.Sprintf("compat-miniogo-%d", os.Getpid())
	content = bytes.Repeat([]byte("0123456789abcdef"), 1<<16)
	mode    = minio.Governance
	s3      *minio.Client
	version string
	failed  bool
)

func must[T any](value T, err error) T {
	succeed(err)
	return value
}

func succeed(err error) {
	if err != nil {
		panic(err)
	}
}

func require(isTrue bool, what string, seen any) {
	if !isTrue {
		panic(fmt.Errorf("%s; got %v", what, seen))
	}
}

func refused(code string, err error) {
	var response minio.ErrorResponse
	require(errors.As(err, &response) && response.Code == code, "expected "+code, err)
}

func check(name string, run func()) {
	defer func() {
		if fault := recover(); fault != nil {
			failed = true
			fmt.Printf("not ok %s\n  %v\n", name, fault)
		}
	}()
	run()
	fmt.Println("ok", name)
}

func put(key string, body []byte, options minio.PutObjectOptions) string {
	options.ContentType, options.DisableMultipart, options.SendContentMd5 = "application/x-kopia", true, true
	options.Mode, options.RetainUntilDate = mode, time.Now().Add(24*time.Hour).UTC()
	return must(s3.PutObject(ctx, bucket, key, bytes.NewReader(body), int64(len(body)), options)).VersionID
}

func get(key string, options minio.GetObjectOptions) ([]byte, error) {
	return io.ReadAll(must(s3.GetObject(ctx, bucket, key, options)))
}

func versions(prefix string) (found []minio.ObjectInfo) {
	for item := range s3.ListObjects(ctx, bucket, minio.ListObjectsOptions{Prefix: prefix, Recursive: true, WithVersions: true}) {
		succeed(item.Err)
		found = append(found, item)
	}
	return found
}

func connect() {
	succeed(s3.MakeBucket(ctx, bucket, minio.MakeBucketOptions{ObjectLocking: true}))
	require(must(s3.GetBucketVersioning(ctx, bucket)).Enabled(), "expected versioning", false)
	status, _, _, _, err := s3.GetObjectLockConfig(ctx, bucket)
	require(err == nil && status == "Enabled", "expected object lock", err)
	_, err = get("repository/.storageconfig", minio.GetObjectOptions{})
	refused("NoSuchKey", err)
}

func writeAndRead() {
	version = put(pack, content, minio.PutObjectOptions{})
	put("repository/empty", nil, minio.PutObjectOptions{})
	var part minio.GetObjectOptions
	succeed(part.SetRange(70001, 70100))
	require(bytes.Equal(must(get(pack, part)), content[70001:70101]), "expected the range", "other bytes")
	refused("AccessDenied", s3.RemoveObject(ctx, bucket, pack, minio.RemoveObjectOptions{VersionID: version}))
}

// The date has nanoseconds, and the request names no version.
func extend() {
	until := time.Now().Add(48 * time.Hour).UTC()
	succeed(s3.PutObjectRetention(ctx, bucket, pack, minio.PutObjectRetentionOptions{Mode: &mode, RetainUntilDate: &until}))
	_, stored, err := s3.GetObjectRetention(ctx, bucket, pack, version)
	require(err == nil && stored.Sub(until).Abs() <= time.Second, "expected "+until.String(), stored)
}

func readAsOfEarlier() {
	succeed(s3.RemoveObject(ctx, bucket, pack, minio.RemoveObjectOptions{}))
	_, err := s3.StatObject(ctx, bucket, pack, minio.StatObjectOptions{})
	require(minio.ToErrorResponse(err).StatusCode == 404, "expected 404", err)
	found := versions(pack)
	require(len(found) == 2 && found[0].IsDeleteMarker && found[0].IsLatest, "expected a marker and a version", found)
	require(!found[0].LastModified.Before(found[1].LastModified), "expected the newest first", found)
	earlier := must(get(pack, minio.GetObjectOptions{VersionID: found[1].VersionID}))
	require(bytes.Equal(earlier, content), "expected the deleted content", "other bytes")
}

func lockAndEncrypt() {
	id := put("repository/q4567", content, minio.PutObjectOptions{ServerSideEncryption: encrypt.NewSSE()})
	head := must(s3.StatObject(ctx, bucket, "repository/q4567", minio.StatObjectOptions{}))
	require(head.Metadata.Get("X-Amz-Server-Side-Encryption") == "AES256", "expected AES256", head.Metadata)
	require(bytes.Equal(must(get("repository/q4567", minio.GetObjectOptions{})), content), "expected the content", "other bytes")
	refused("AccessDenied", s3.RemoveObject(ctx, bucket, "repository/q4567", minio.RemoveObjectOptions{VersionID: id}))
}

func remove() {
	for _, item := range versions("") {
		succeed(s3.RemoveObject(ctx, bucket, item.Key, minio.RemoveObjectOptions{VersionID: item.VersionID, GovernanceBypass: true}))
	}
	succeed(s3.RemoveBucket(ctx, bucket))
}

func useExtensions() {
	succeed(s3.MakeBucket(ctx, bucket, minio.MakeBucketOptions{}))
	var text []byte
	for i := 0; i < 300000; i++ {
		text = fmt.Appendf(text, "line %d\n", i*i%9973)
	}
	noise := make([]byte, 3<<20)
	must(rand.Read(noise))
	files := map[string][]byte{"dir/text": text, "dir/noise": noise, "dir/repeated": content, "dir/short": content[:5000], "empty": nil}
	for _, isCompressed := range []bool{false, true} {
		objects := make(chan minio.SnowballObject, len(files))
		for key, body := range files {
			objects <- minio.SnowballObject{Key: key, Size: int64(len(body)), ModTime: time.Now(), Content: bytes.NewReader(body)}
		}
		close(objects)
		succeed(s3.PutObjectsSnowball(ctx, bucket, minio.SnowballOptions{InMemory: true, Compress: isCompressed}, objects))
		for key, body := range files {
			require(bytes.Equal(must(get(key, minio.GetObjectOptions{})), body), "expected the file", key)
		}
		succeed(s3.RemoveObject(ctx, bucket, "dir", minio.RemoveObjectOptions{ForceDelete: true}))
		require(len(versions("")) == 1, "expected one object", versions(""))
	}
	dated := minio.PutObjectOptions{Internal: minio.AdvancedPutOptions{SourceMTime: time.Unix(1e9, 0)}}
	_, err := s3.PutObject(ctx, bucket, "dated", bytes.NewReader(nil), 0, dated)
	refused("NotImplemented", err)
	succeed(s3.RemoveBucketWithOptions(ctx, bucket, minio.RemoveBucketOptions{ForceDelete: true}))
}

func main() {
	endpoint := must(url.Parse(os.Getenv("AWS_ENDPOINT_URL")))
	s3 = must(minio.New(endpoint.Host, &minio.Options{Creds: credentials.NewEnvAWS(), Secure: endpoint.Scheme == "https"}))
	check("connects to a bucket with object lock", connect)
	check("writes locked blobs and reads a range", writeAndRead)
	check("extends a retention, as in maintenance", extend)
	check("reads a deleted blob as of an earlier time", readAsOfEarlier)
	check("locks an encrypted blob", lockAndEncrypt)
	check("removes everything with the bypass", remove)
	check("unpacks archives, and deletes by force", useExtensions)
	if failed {
		os.Exit(1)
	}
}
