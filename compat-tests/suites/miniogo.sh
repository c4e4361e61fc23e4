# minio-go, the S3 library of kopia: see miniogo.go. Runs only when it is named.
. "$COMPAT_HERE/lib/check.sh"
need go "apt-get install golang-go golang-github-minio-minio-go-v7-dev"
GO111MODULE=off GOPATH=/usr/share/gocode GOFLAGS= exec go run "$COMPAT_HERE/suites/miniogo.go"
