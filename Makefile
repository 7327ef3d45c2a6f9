# Mainstay. "make help" lists the targets.

SHELL   := /bin/bash
export PATH := $(CURDIR)/.go/bin:/usr/local/go/bin:$(PATH)
export CGO_ENABLED ?= 0
# Tests then use the packages that the build has compiled.
export GOFLAGS += -trimpath

VERSION := $(shell git describe --tags --always --dirty 2>/dev/null || echo unknown)
LDFLAGS := -s -w -X main.version=$(VERSION)

# Packages whose goroutines touch the machine: the race detector watches these. The links have
# none of their own; they and the rehearsals run under it in the tests of node and cli.
HANDS   := $(shell go list ./internal/... 2>/dev/null | grep -Ev '/internal/(check/(lint|conformance)|lab/(sim|playground|rehearse)|compat/crmsimulate|adapter/wire|console/ui)$$')
# Tests that run other programs and compare what they say: the race detector sees nothing there.
PEERS    = AsThePeer|AsTheInstalledAgent|TestTester
# Everything but the end-to-end tests, which need root and the playground.
UNITS   := $(shell go list ./... 2>/dev/null | grep -Ev '^mainstay/test/(e2e|shells)')
# Packages with story tests, which know -rewrite.
STORIES := $(shell grep -rlE --include='*_test.go' 'cockroachdb/datadriven|face/facetest' . 2>/dev/null | xargs -r -n1 dirname | sort -u)
# Where the regression cases of Pacemaker's scheduler lie (never copied into this repository).
CASES   ?= ../shared/scheduler-cases
# The lab with Corosync and Pacemaker, for make bench.
LAB     ?= ../shared/lab
# Provider of membership in the end-to-end tests: ring, or corosync (the installed one).
ENGINE  ?= ring
# A directory of CIBs whose texts make shells compares with crmsh's, besides those of
# shell/crm (two seconds each); none if it is empty.
TEXTS   ?=
STATICCHECK ?= v0.8.2
SEEDS   ?= 20
FRESH   ?= 300
# A directory of CIBs for make documents, and how many changes of each; some of our own if it is empty.
DOCUMENTS ?=
CHANGES ?= 1
# Command lines for make answers.
COUNT   ?= 1000
FROM    ?= 1
MUTANTS ?= known
YEARS   ?= 1000
# What make openstack needs besides, and how often all nodes lose their power.
CLOUD    = keystone glance-api python3-openstackclient memcached masakari-host-monitor placement-api \
  nova-api nova-scheduler nova-conductor nova-consoleproxy nova-compute-qemu cinder-api cinder-scheduler cinder-volume \
  neutron-server neutron-openvswitch-agent neutron-dhcp-agent neutron-l3-agent neutron-metadata-agent
ROUNDS  ?= 3
# What make machines needs besides, and how often it cuts the power under DRBD.
MACHINES = busybox-static udev drbd-utils xfsprogs python3-pika
CUTS    ?= 6
MINUTES ?= 10
FUZZTIME ?= 10s
# End-to-end tests to run, as a pattern; all if it is empty. SOME are those of make test.
E2E     ?=
SITES    = ^(TestSites|TestHundredTickets|TestMixtures)$$$$
# Those that have a target of their own, or take minutes and are left to LONG=1.
APART    = ^(TestSites|TestHundredTickets|TestMixtures|TestCloud|TestGaleraCrashes|TestOrdeal|TestRabbitMQ)$$$$
SOME     = ^(TestInitAndJoin|TestConfigure|TestWithoutQuorum|TestFaults)$$$$
# Architectures of the Debian packages, and where make install puts everything.
ARCHES  ?= amd64 arm64
PREFIX  ?= /usr/local

.PHONY: help deps build test test-all unit story lint race sim sim-today sim-ring sim-ring-night mutants mutants-all sim-mutants sim-same bench-sim soak years e2e machines shells record-shells demo bench bench-ring bench-sched bench-rehearse bench-results bench-remotes soak-links fuzz conformance clean
.DEFAULT_GOAL := help

help: ## list the targets
	@sed -n 's/^\([a-z0-9-]*\):.*## /\1\t/p' $(MAKEFILE_LIST) | expand -t 14

deps: ## install what is missing: Debian packages, Go, Go modules
	@./.ci/deps

build: ## build bin/mainstay, one static binary
	@echo "== build"
	@command -v go >/dev/null || ./.ci/deps --build
	@mkdir -p bin
	go build -trimpath -ldflags '$(LDFLAGS)' -o bin/mainstay ./cmd/mainstay

test: deps build ## some minutes: unit and story tests, lint, simulated clusters, faults on real nodes
	@$(MAKE) --no-print-directory unit sim e2e E2E='$(SOME)' SHORT=1 FRESH=60 SEEDS=6
	@echo "== the tests passed; make test-all runs the rest"

test-all: deps build ## everything, as CI runs it: also the race detector, planted faults, agents and peers
	@$(MAKE) --no-print-directory unit race
	@$(MAKE) --no-print-directory -j2 --output-sync sim mutants sim-mutants MUTANTS=ten
	@$(MAKE) --no-print-directory e2e
	@echo "== all tests passed"

unit: ## vet, staticcheck, unit tests, story tests and lint
	@echo "== vet$(if $(SHORT),, and staticcheck)"
	go vet ./...
	$(if $(SHORT),,go run honnef.co/go/tools/cmd/staticcheck@$(STATICCHECK) ./...)
	@echo "== unit tests, stories and lint"
	go test -timeout 25m $(UNITS)

story: ## story tests only; make story REWRITE=1 writes what they print (read the diff)
	go test $(STORIES) $(if $(REWRITE),-rewrite)

lint: ## the house's own rules: imports, purity, sizes, names, comments, order
	@echo "== lint"
	go test -count=1 ./internal/check/lint

race: ## tests of the hands under the race detector
	@echo "== race detector on the hands"
	CGO_ENABLED=1 go test -race -timeout 25m -skip '$(PEERS)' $(HANDS)

sim: sim-ring sim-today ## simulated rings and clusters: fixed seeds (SEEDS=n for how many, SEED=n for one, STEPS=n)
	@echo "== simulator"
	go test -count=1 -run 'TestSim' ./internal/lab/sim -seeds $(SEEDS) $(if $(SEED),-seed $(SEED) -v)

sim-today: build ## simulated clusters under FRESH=n seeds that depend on the day; a finding says how to play it again
	@echo "== simulator, today's seeds"
	./bin/mainstay sim --seeds $(FRESH) --from $$(date +%Y%m%d)000

sim-ring: ## the ring alone: SEED=n replays one with its story, STEPS=n makes each at least so long, SEEDS=n FROM=n
	@echo "== ring simulator"
	go test -count=1 -timeout 24h -run TestRandomFaults ./ring -v $(if $(SEED),-ring.seed $(SEED),-ring.seeds $(SEEDS) -ring.from $(FROM)) $(if $(STEPS),-ring.steps $(STEPS))

sim-ring-night: ## the ring alone, 10,000 seeds: some 100 million steps, a quarter of an hour
	@$(MAKE) --no-print-directory sim-ring SEEDS=10000

mutants: ## break the ring's protocol in each documented way, with the seed that is known to notice
	@echo "== mutants of the ring"
	go test -count=1 -run TestMutations ./ring -ring.mutate $(MUTANTS)

mutants-all: ## the same, searching for a seed; writes it down (long)
	go test -count=1 -timeout 2h -run TestMutations ./ring -ring.mutate remember -v

soak: build ## simulated clusters with ever new seeds for MINUTES=n; the first bad seed ends it
	@echo "== simulator, $(MINUTES) minutes"
	./bin/mainstay sim --search $(MINUTES)m

years: build ## a thousand cluster-years (YEARS=n) from seed FROM=n on, quiet time left out
	@echo "== simulator, $(YEARS) cluster-years"
	./bin/mainstay sim --years $(YEARS) --seed $(FROM)

sim-mutants: ## plant faults in the deciders and play what is known to notice each (MUTANTS=ten, known, search FROM=n)
	@echo "== planted faults"
	go test -count=1 -timeout 30m -v -run 'TestSimMutants' ./internal/lab/sim -mutants $(MUTANTS) -from $(FROM) | grep -v '^=== RUN'; exit $${PIPESTATUS[0]}

sim-same: ## the same seed gives the same history: SEEDS=n FROM=n, on one core, on eight, and under the race detector
	@echo "== simulator, determinism"
	@rm -f bin/same.*; set -e -o pipefail; for how in 1:0 8:0 8:1; do echo "GOMAXPROCS=$${how%:*}, race detector $${how#*:}"; \
	  CGO_ENABLED=$${how#*:} GOMAXPROCS=$${how%:*} go test $$([ $$how != 8:1 ] || echo -race) -count=1 -timeout 24h -v -run TestSimSame ./internal/lab/sim -once -seeds $(SEEDS) -from $(FROM) \
	    | sed -n 's/.*the histories/the histories/p' > bin/same.$$how; cat bin/same.$$how; done; \
	cmp bin/same.1:0 bin/same.8:0; cmp bin/same.1:0 bin/same.8:1; test -s bin/same.1:0; rm -f bin/same.*; echo "== the same histories in all three"

DECIDERS = engine control lrm fence transit replica ring quorum
empty   :=
comma   := ,
.PHONY: sim-reach
sim-reach: ## what share of the deciders SEEDS=n random histories reach (FROM=n), and which functions never (some minutes)
	@echo "== simulator, reach"
	@rm -rf bin/reach; mkdir -p bin/reach
	go build -cover -coverpkg=mainstay/cmd/mainstay,$(subst $(empty) $(empty),$(comma),$(addprefix mainstay/,$(DECIDERS))) -o bin/mainstay-reach ./cmd/mainstay
	GOCOVERDIR=bin/reach ./bin/mainstay-reach sim --seeds $(SEEDS) --from $(FROM)
	@go tool covdata percent -i=bin/reach; echo "never reached:"; go tool covdata func -i=bin/reach | awk '$$NF == "0.0%" && $$2 !~ /[.](effect|input|message|isEffect|isInput)$$/ { print "  " $$1, $$2 }'

bench-sim: ## how much faster than real time simulated clusters run, as time passes and per core
	@echo "== simulator, speed"
	go test -count=1 -run '^$$' -bench 'Sim' -benchtime 1x ./internal/lab/sim

.PHONY: console console-types browser
console: ## bundle the web console's page anew; commit what it writes
	go test -count=1 ./internal/console/ui -write

# The compiler's release; npm fetches it, nothing else needs it.
TYPESCRIPT ?= 7.1.2
console-types: ## check the types of the console's page (needs npm)
	npx --yes --package typescript@$(TYPESCRIPT) tsc --project internal/console/ui

browser: build ## open the console in Chromium on clusters in memory; PICTURES=dir keeps a picture of each screen (needs root)
	@./.ci/deps libnss3-tools
	@echo "== the console in a browser"
	go test -tags browser $$([ $$(id -u) = 0 ] || echo -exec sudo) -count=1 -timeout 30m ./test/browser -program $(CURDIR)/bin/mainstay $(if $(PICTURES),-pictures $(abspath $(PICTURES)))

.PHONY: package install
package: build ## build the Debian packages in bin, for ARCHES="amd64 arm64" (needs dpkg-deb)
	@rm -f bin/*.deb; export SOURCE_DATE_EPOCH=$$(git log -1 --format=%ct 2>/dev/null || date +%s); set -e; for arch in $(ARCHES); do \
	  GOARCH=$$arch go build -trimpath -ldflags '$(LDFLAGS)' -o bin/$$arch/mainstay ./cmd/mainstay; \
	  TOOL=bin/mainstay packaging/deb/build bin/$$arch/mainstay "$(VERSION)" bin $$arch; done
	@if command -v lintian >/dev/null; then echo "== lintian"; lintian --allow-root --fail-on error bin/*.deb; fi

install: build ## install program, units, manual pages, completions: DESTDIR= PREFIX=/usr/local
	packaging/install bin/mainstay "$(DESTDIR)" "$(PREFIX)"

e2e: build ## end-to-end tests on whole nodes in the playground (needs root); E2E=pattern for some, LONG=1 for those that take minutes
	@echo "== end to end in the playground"
	go test -tags e2e -count=1 -timeout 35m -v ./test/e2e -program $(CURDIR)/bin/mainstay -engine $(ENGINE) $(if $(E2E),-run '$(E2E)',$(if $(LONG),-skip TestOrdeal,-skip '$(APART)'))

.PHONY: ordeal
ordeal: ## faults drawn by a SEED=n befall real nodes and services for MINUTES=n; a finding tells its story (needs root, iptables)
	@./.ci/deps iptables
	@echo "== ordeal, $(MINUTES) minutes"
	go build -trimpath -tags skew -ldflags '$(LDFLAGS)' -o bin/skew/mainstay ./cmd/mainstay
	go test -tags e2e -count=1 -timeout 24h -v ./test/e2e -program $(CURDIR)/bin/skew/mainstay -engine $(ENGINE) -run '^TestOrdeal$$' -ordeal $(MINUTES)m $(if $(SEED),-seed $(SEED))

.PHONY: sites
sites: ## two clusters that are 40 ms apart share tickets, and members with booth do: moves, losses, a hundred tickets (needs root, some minutes)
	@$(MAKE) --no-print-directory e2e E2E='$(SITES)'

.PHONY: openstack
openstack: build bin/kernel ## what clients of an OpenStack control plane notice of faults, as a table: ROUNDS=n power losses of all nodes, FAULTS=pattern (needs root, 12 GiB, an hour)
	@./.ci/deps $(CLOUD) qemu-utils cpio
	@echo "== Galera, a control plane of one file, one with Nova, one with a protected instance, and Masakari's host monitor"
	go test -tags e2e,openstack,colo -count=1 -timeout 3h -v ./test/e2e -run '^Test(GaleraBootstrap|GaleraLeave|GaleraLimit|GaleraPowerFailures|CloudFile|FullCloud|PairedCloud|CatalogueUnanswered|Masakari)$$' -program $(CURDIR)/bin/mainstay -kernel $(CURDIR)/bin/kernel -rounds $(ROUNDS)
	@echo "== an OpenStack control plane on three nodes"
	go test -tags e2e -count=1 -timeout 3h -v ./test/e2e -run 'TestCloud$$' -program $(CURDIR)/bin/mainstay -rounds $(ROUNDS) $(if $(FAULTS),-faults '$(FAULTS)')

machines: build ## DRBD, watchdogs and sbd on whole machines in QEMU, then make colo: E2E=pattern for some, CUTS=n power cuts under DRBD (needs root; an hour without KVM)
	@./.ci/deps $(MACHINES)
	@echo "== whole machines"
	go test -tags e2e,machines -count=1 -timeout 24h -v ./test/e2e -run '$(or $(E2E),^Test(Machines|Watchdog|SbdWatchdog|DRBD))' -program $(CURDIR)/bin/mainstay -cuts $(CUTS)
	$(if $(E2E),,@$(MAKE) --no-print-directory colo)

bin/kernel:
	@echo "== Debian's kernel for a guest, unpacked into $@"
	@set -e; mkdir -p bin; cd bin; apt-get download $$(apt-cache depends linux-image-amd64 | awk '/Depends/ { print $$2 }'); \
	  dpkg-deb -x linux-image-*.deb kernel.new; rm linux-image-*.deb; mv kernel.new kernel

DEATHS ?= 50
.PHONY: colo
colo: build bin/kernel ## a guest under QEMU's COLO lives through DEATHS=n of its host and other faults, also behind Nova's API (needs root, 20 minutes); SEEDS=n simulated ones first
	@./.ci/deps qemu-utils cpio python3-novaclient
	@echo "== virtual machines that survive their host"
	go test -count=1 -timeout 24h -run '^TestGuest(Survives|HasOneSurvivor)$$' ./internal/lab/sim -seeds $(SEEDS) $(if $(SEED),-seed $(SEED))
	go test -tags e2e,colo -count=1 -timeout 2h -v ./test/e2e -run '$(or $(E2E),^TestColo)' -program $(CURDIR)/bin/mainstay -kernel $(CURDIR)/bin/kernel -deaths $(DEATHS)

# Packages whose scripts drive a cluster beside the shells.
SCRIPTS = tmux openssh-server booth-pacemaker drbd-utils prometheus-hacluster-exporter puppet-module-voxpupuli-corosync puppet-agent

shells: build ## Debian's crmsh and pcs, and scripts of its packages, drive a cluster in the playground (needs root)
	@./.ci/deps $(SCRIPTS)
	@echo "== shells and scripts of the distribution"
	go test -tags e2e -count=1 -timeout 40m -v ./test/shells -program $(CURDIR)/bin/mainstay -session "$(SESSION)" -cases "$(abspath $(TEXTS))"

record-shells: build ## the same on real Pacemaker, recorded for make shells; SESSION=name records one (needs root)
	@./.ci/deps $(SCRIPTS) pacemaker
	go test -tags e2e -count=1 -timeout 40m -v -run TestShells ./test/shells -program $(CURDIR)/bin/mainstay -session "$(SESSION)" -record

demo: deps build ## three nodes, real services, a pause and a power cut: watch them survive
	@if [ "$$(id -u)" = 0 ]; then ./bin/mainstay playground rehearse; else sudo ./bin/mainstay playground rehearse; fi

bench: deps build ## the figures: stalls, failover, cold start, idle cost, switchover
	@./.ci/deps keepalived
	./bench/run $(LAB)

bench-ring: deps build ## the ring's figures beside Corosync's (needs root)
	./bench/ring --lab $(LAB)

soak-links: build ## no false view in MINUTES=n under loss, delay, load and stops (needs root)
	./bench/false-alarms --minutes $(MINUTES)

bench-sched: deps build ## the scheduler's figures beside Pacemaker's
	./bench/sched $(LAB)/gen_cib.py

.PHONY: bench-cib
bench-cib: ## the CIB's figures: parse, update, diff, digest, in a tree of 100,000 elements
	@echo "== CIB, 100 nodes x 500 resources"
	go test -count=1 -run '^$$' -bench . -benchmem ./cib

bench-results: build ## a thousand results a second on three real nodes: updates, failover and CPU meanwhile (needs root, gcc)
	bench/results --rate 1200

bench-remotes: build ## 200 remote nodes with 1,000 resources: memory, CPU, loss of one and of a member (needs root, gcc)
	bench/remotes

.PHONY: bench-members
bench-members: build ## rings of up to 64 simulated members and of 32 real ones: packets, CPU, a death (needs root, gcc)
	@sed 's/MaxMembers = 32/MaxMembers = 64/' ring/api.go > bin/ring64.txt; echo '{"Replace": {"ring/api.go": "bin/ring64.txt"}}' > bin/ring64.json
	go test -count=1 -overlay bin/ring64.json -run '^$$' -bench Members -benchtime 1x ./internal/lab/sim
	bench/members

bench-rehearse: build ## how long all single faults of 16 nodes and 200 resources take to rehearse
	./bench/rehearse bin/mainstay --phases idle

fuzz: ## each fuzz target for a while (FUZZTIME=10s)
	@set -e; for d in $$(grep -rl --include='*_test.go' '^func Fuzz' . | xargs -n1 dirname | sort -u); do \
	  for f in $$(grep -rh --include='*_test.go' -o '^func Fuzz[A-Za-z0-9_]*' $$d | sed 's/^func //' | sort -u); do \
	    if grep -qh "^func $$f(" $$d/*_test.go; then echo "== $$d $$f"; go test -run '^$$' -fuzz "^$$f$$" -fuzztime $(FUZZTIME) $$d; fi; \
	  done; done

conformance: ## compare the scheduler with Pacemaker's regression cases (CASES=dir)
	@echo "== conformance"
	SCHEDULER_CASES=$(abspath $(CASES)) go test -count=1 -timeout 15m -v ./internal/check/conformance | sed -n '/cases  /,$$p'; exit $${PIPESTATUS[0]}

.PHONY: lives
lives: ## follow drawn clusters through faults and changes beside Pacemaker 3: PACEMAKER3=dir SEEDS=n FROM=n OUT=dir
	$(if $(PACEMAKER3),,$(error name the directory with crm_simulate of Pacemaker 3: PACEMAKER3=dir))
	$(if $(OUT),mkdir -p $(OUT))
	go test -count=1 -timeout 24h -v -run 'TestLives$$' ./internal/check/conformance -differ.seeds $(SEEDS) -differ.seed $(FROM) -lives.peer $(abspath $(PACEMAKER3))/crm_simulate $(if $(OUT),-out $(abspath $(OUT)))

.PHONY: differ
differ: ## plan random changes of cases beside the installed crm_simulate: CASES=dir SEEDS=n FROM=n OUT=dir NAMES=a,b PACEMAKER3=dir
	@echo "== mutants of $(CASES), planned by us and by Pacemaker"
	go test -count=1 -timeout 24h -v -run 'TestDiffer$$' ./internal/check/conformance -differ $(abspath $(CASES)) -differ.seeds $(SEEDS) -differ.seed $(FROM) $(if $(PACEMAKER3),-differ.peer $(abspath $(PACEMAKER3))/crm_simulate) $(if $(OUT),-out $(abspath $(OUT))) $(if $(NAMES),-names $(NAMES)) $(if $(SHRINK),-differ.shrink $(SHRINK))

.PHONY: documents
documents: ## upgrades, digests and patches of the CIBs in DOCUMENTS=dir beside the installed Pacemaker's: CHANGES=n of each
	@echo "== documents of $(DOCUMENTS)"
	go test -count=1 -timeout 4h -v -run TestDocumentsAsThePeer ./internal/compat/crmtools $(if $(DOCUMENTS),-documents $(abspath $(DOCUMENTS))) -documents.seeds $(CHANGES)

.PHONY: answers
answers: ## random command lines, answered by Pacemaker's tools and by ours: SEED=n COUNT=n TOOL=name OUT=dir DOCUMENTS=dir PACEMAKER3=dir
	@echo "== command lines from seed $(or $(SEED),1) on"
	go test -count=1 -timeout 4h -v -run 'AnswersAsThePeer$$' ./internal/compat/crmtools -answers.seed $(or $(SEED),1) -answers.count $(COUNT) $(if $(TOOL),-answers.tool $(TOOL)) $(if $(OUT),-answers.out $(abspath $(OUT))) $(if $(DOCUMENTS),-answers.documents $(abspath $(DOCUMENTS)))

clean: ## remove what was built
	rm -rf bin
