/*
 * Measures agreed delivery through libcpg.
 *
 *     cpg MODE SIZE SECONDS NODES SENDERS
 *
 * One copy runs on each node. The SENDERS nodes with the lowest IDs send. MODE is lat (one
 * message in flight), sparse (the same, with 20 ms of silence before each message) or thr
 * (as fast as flow control allows). Delays are printed in microseconds; all nodes share
 * one CLOCK_MONOTONIC.
 */
#include <corosync/cpg.h>
#include <err.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { MAX_IN_FLIGHT = 1000, MAX_DELIVERIES = 1 << 24 };
enum kind { READY, DATA, DONE };

struct header {
	int64_t kind, sent_at;
};

static cpg_handle_t handle;
static int fd;
static unsigned self;
static long members, ready, done, in_flight, delivered;
static int64_t first, last, delays[MAX_DELIVERIES];

static int64_t now(void)
{
	struct timespec t;
	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000000LL + t.tv_nsec;
}

static void check(cs_error_t result, const char *what)
{
	if (result != CS_OK)
		errx(1, "%s: Corosync error %d", what, result);
}

static void on_message(cpg_handle_t h, const struct cpg_name *group, uint32_t node, uint32_t pid, void *data, size_t size)
{
	struct header m;
	memcpy(&m, data, sizeof m);
	ready += m.kind == READY;
	done += m.kind == DONE;
	if (m.kind != DATA)
		return;
	if (delivered == MAX_DELIVERIES)
		errx(1, "too many messages; choose a shorter run");
	last = now();
	if (delivered == 0)
		first = last;
	delays[delivered++] = last - m.sent_at;
	in_flight -= node == self;
}

static void on_membership(cpg_handle_t h, const struct cpg_name *group, const struct cpg_address *all, size_t count,
	const struct cpg_address *left, size_t left_count, const struct cpg_address *joined, size_t joined_count)
{
	members = count;
}

static void receive(int timeout_ms)
{
	struct pollfd p = {.fd = fd, .events = POLLIN};
	if (poll(&p, 1, timeout_ms) > 0)
		check(cpg_dispatch(handle, CS_DISPATCH_ALL), "dispatch");
}

static void multicast(enum kind kind, struct header *buffer, size_t size)
{
	struct iovec part = {buffer, size};
	cs_error_t result;
	*buffer = (struct header){kind, now()};
	while ((result = cpg_mcast_joined(handle, CPG_TYPE_AGREED, &part, 1)) == CS_ERR_TRY_AGAIN)
		receive(1);
	check(result, "multicast");
}

static void join(void)
{
	cpg_callbacks_t callbacks = {on_message, on_membership};
	struct cpg_name group = {5, "bench"};
	cs_error_t result;
	check(cpg_initialize(&handle, &callbacks), "connect");
	check(cpg_fd_get(handle, &fd), "get the descriptor");
	check(cpg_local_get(handle, &self), "get the node ID");
	while ((result = cpg_join(handle, &group)) == CS_ERR_TRY_AGAIN)
		usleep(10000);
	check(result, "join");
}

static void send_for(double seconds, const char *mode, struct header *buffer, size_t size)
{
	long window = strcmp(mode, "thr") == 0 ? MAX_IN_FLIGHT : 1;
	for (int64_t end = now() + seconds * 1e9; now() < end;) {
		if (strcmp(mode, "sparse") == 0)
			usleep(20000);
		for (long burst = window - in_flight; burst > 0; burst--) {
			in_flight++;
			multicast(DATA, buffer, size);
		}
		while (in_flight > window / 2)
			receive(-1);
	}
	multicast(DONE, buffer, sizeof *buffer);
}

static int compare(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
	return (x > y) - (x < y);
}

int main(int argc, char **argv)
{
	if (argc != 6 || atol(argv[2]) < (long)sizeof(struct header))
		errx(2, "usage: cpg lat|sparse|thr SIZE SECONDS NODES SENDERS (SIZE is at least 16)");
	long size = atol(argv[2]), nodes = atol(argv[4]), senders = atol(argv[5]);
	struct header *buffer = calloc(1, size);
	if (!buffer)
		err(1, "allocate a message");
	join();
	while (members < nodes)
		receive(-1);
	multicast(READY, buffer, sizeof *buffer);
	while (ready < nodes)
		receive(-1);
	if (self <= senders)
		send_for(atof(argv[3]), argv[1], buffer, size);
	while (done < senders)
		receive(-1);
	if (delivered < 2)
		errx(1, "only %ld messages were delivered", delivered);
	qsort(delays, delivered, sizeof *delays, compare);
	printf("delivered=%ld rate=%.0f p50=%.0f p99=%.0f\n", delivered, delivered * 1e9 / (last - first),
		delays[delivered / 2] / 1e3, delays[delivered * 99 / 100] / 1e3);
	return 0;
}
