# shellcheck shell=bash
# Functions that .ci/run and .ci/run-long share. A failed stage does not stop the run, so that
# one run reports all failures.

GOTESTSUM=v1.13.0

export PATH=$PWD/.go/bin:/usr/local/go/bin:$PATH
export RESULTS=$PWD/bin/${RESULTS_NAME:-results}
export GOTEST=$PWD/.ci/go-test
# A test that lacks root or a program fails instead of being skipped.
export MAINSTAY_TEST_STRICT=1
# The stages must not inherit the variables or options of a calling make.
unset MAKEFLAGS MFLAGS

# stage NAME COMMAND... runs a command and records its result and duration.
stage() {
  local name=$1 began=$SECONDS result=passed
  shift
  printf '\n==== %s: %s\n' "$name" "$*"
  STAGE=$name "$@" </dev/null || result=FAILED
  printf '%s\t%s\t%d\n' "$name" $result $((SECONDS - began)) >>"$RESULTS/stages"
  [ $result = passed ] || printf '==== %s FAILED\n' "$name"
}

# prepare SET... installs the packages and tools. All packages are installed before the first
# test, because playground nodes use this machine's root file system.
prepare() {
  if [ "$(id -u)" != 0 ]; then
    echo "$0 must run as root" >&2
    exit 1
  fi
  rm -rf "$RESULTS"
  mkdir -p "$RESULTS"
  stage packages install_tools "$@"
  if grep -q FAILED "$RESULTS/stages"; then exit 1; fi
}

install_tools() {
  local status=0
  .ci/deps && go mod download &&
    GOBIN=$PWD/bin CGO_ENABLED=0 go install -trimpath gotest.tools/gotestsum@$GOTESTSUM || return
  # dpkg uses only one core, so the other fills the build cache.
  CGO_ENABLED=0 GOGC=400 nice go build -trimpath -o /dev/null ./cmd/mainstay &
  .ci/deps "$@" || status=$?
  wait $! && return $status
}
