# shellcheck shell=sh
# Overrides the caller's settings that would change the artifacts. Source it in the top directory.
umask 022
unset GOOS GOARCH GOEXPERIMENT GZIP TAR_OPTIONS
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(packaging/describe time)}
export SOURCE_DATE_EPOCH LC_ALL=C TZ=UTC
# Go's own record of the commit would distinguish a clone from an archive.
export GOFLAGS='-trimpath -buildvcs=false' CGO_ENABLED=0 GOAMD64=v1 GOARM64=v8.0 GOFIPS140=off GOWORK=off
