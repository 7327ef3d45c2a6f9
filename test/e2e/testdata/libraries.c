/*
 * A client of all of Corosync's libraries. It executes one command for each line of its input,
 * and prints every result and callback. The first word of a line names its source, because only
 * the order within one connection is defined.
 */
#include <arpa/inet.h>
#include <corosync/cfg.h>
#include <corosync/cmap.h>
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <corosync/sam.h>
#include <corosync/votequorum.h>
#include <err.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define RETRY(call) ({ cs_error_t e_; while ((e_ = (call)) == CS_ERR_TRY_AGAIN) usleep(1000); e_; })
#define SHOW(call) printf("call %s = %d\n", #call, RETRY(call))
#define MUST(call) do { cs_error_t m_ = RETRY(call); if (m_ != CS_OK) errx(1, "%s = %d", #call, m_); } while (0)

static cpg_handle_t cpg;
static quorum_handle_t quorum, quorum0;
static votequorum_handle_t votes;
static cmap_handle_t cmap;
static corosync_cfg_handle_t cfg;
static struct cpg_name group = {5, "probe"};
static uint32_t burst_count, burst_order;

static uint32_t checksum(uint32_t sum, const void *data, size_t size)
{
	for (size_t i = 0; i < size; i++)
		sum = sum * 31 + ((const unsigned char *)data)[i];
	return sum;
}

static void print_nodes(const char *label, const uint32_t *nodes, size_t count)
{
	printf(" %s", label);
	for (size_t i = 0; i < count; i++)
		printf(" %u", nodes[i]);
}

static void print_processes(const char *label, const struct cpg_address *list, size_t count)
{
	printf(" %s", label);
	for (size_t i = 0; i < count; i++)
		printf(" <%u:%u>/%u", list[i].nodeid, list[i].pid, list[i].reason);
}

static void on_message(cpg_handle_t h, const struct cpg_name *name, uint32_t node, uint32_t pid, void *data, size_t size)
{
	if (size > 0 && *(char *)data == 'b') {
		burst_count++;
		burst_order = checksum(burst_order + node, data, 16);
		return;
	}
	printf("cpg message %.*s <%u:%u> size %zu sum %u\n", name->length, name->value, node, pid, size, checksum(0, data, size));
}

static void on_change(cpg_handle_t h, const struct cpg_name *name, const struct cpg_address *members, size_t count,
	const struct cpg_address *left, size_t left_count, const struct cpg_address *joined, size_t joined_count)
{
	printf("cpg change %.*s", name->length, name->value);
	print_processes("members", members, count);
	print_processes("left", left, left_count);
	print_processes("joined", joined, joined_count);
	puts("");
}

static void on_ring(cpg_handle_t h, struct cpg_ring_id ring, uint32_t count, const uint32_t *nodes)
{
	printf("cpg ring %u#%" PRIu64, ring.nodeid, ring.seq);
	print_nodes("nodes", nodes, count);
	puts(".");
}

static void on_quorum(quorum_handle_t h, uint32_t quorate, struct quorum_ring_id ring, uint32_t count, const uint32_t *nodes)
{
	printf("quorum %u ring %u#%" PRIu64, quorate, ring.nodeid, ring.seq);
	print_nodes("nodes", nodes, count);
	puts(".");
}

static void on_quorum0(quorum_handle_t h, uint32_t quorate, uint64_t ring, uint32_t count, uint32_t *nodes)
{
	printf("quorum0 %u ring #%" PRIu64, quorate, ring);
	print_nodes("nodes", nodes, count);
	puts(".");
}

static void on_nodes(quorum_handle_t h, struct quorum_ring_id ring, uint32_t count, const uint32_t *nodes,
	uint32_t joined_count, const uint32_t *joined, uint32_t left_count, const uint32_t *left)
{
	if (joined_count + left_count == 0)
		return;
	printf("nodelist");
	print_nodes("members", nodes, count);
	print_nodes("joined", joined, joined_count);
	print_nodes("left", left, left_count);
	puts("");
}

static void on_votes(votequorum_handle_t h, uint64_t context, uint32_t quorate, uint32_t count, votequorum_node_t nodes[])
{
	uint32_t states[4] = {0};
	for (uint32_t i = 0; i < count; i++)
		states[nodes[i].nodeid % 4] = nodes[i].state;
	printf("call votes context %" PRIu64 " quorate %u", context, quorate);
	print_nodes("states", states, 4);
	puts("");
}

static void on_voters(votequorum_handle_t h, uint64_t context, votequorum_ring_id_t ring, uint32_t count, uint32_t nodes[])
{
	printf("call voters context %" PRIu64 " ring %u#%" PRIu64, context, ring.nodeid, ring.seq);
	print_nodes("nodes", nodes, count);
	puts("");
}

static void on_key(cmap_handle_t h, cmap_track_handle_t track, int32_t event, const char *key,
	struct cmap_notify_value new, struct cmap_notify_value old, void *context)
{
	printf("cmap event %d %s new %d/%zu/%u old %d/%zu/%u\n", event, key,
		new.type, new.len, checksum(0, new.data, new.len), old.type, old.len, checksum(0, old.data, old.len));
}

static void on_shutdown(corosync_cfg_handle_t h, corosync_cfg_shutdown_flags_t flags)
{
	printf("cfg vetoes shutdown %d\n", flags);
	MUST(corosync_cfg_replyto_shutdown(h, COROSYNC_CFG_SHUTDOWN_FLAG_NO));
}

static void connect_all(void)
{
	cpg_model_v1_data_t cpg_model = {CPG_MODEL_V1, on_message, on_change, on_ring, CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF};
	quorum_model_v1_data_t quorum_model = {QUORUM_MODEL_V1, on_quorum, on_nodes};
	quorum_callbacks_t quorum_callbacks = {on_quorum0};
	votequorum_callbacks_t vote_callbacks = {on_votes, NULL, on_voters};
	corosync_cfg_callbacks_t cfg_callbacks = {on_shutdown};
	uint32_t self, type, type0;
	MUST(cpg_model_initialize(&cpg, CPG_MODEL_V1, (cpg_model_data_t *)&cpg_model, NULL));
	MUST(quorum_model_initialize(&quorum, QUORUM_MODEL_V1, (quorum_model_data_t *)&quorum_model, &type, NULL));
	MUST(quorum_initialize(&quorum0, &quorum_callbacks, &type0));
	MUST(votequorum_initialize(&votes, &vote_callbacks));
	MUST(cmap_initialize(&cmap));
	MUST(corosync_cfg_initialize(&cfg, &cfg_callbacks));
	MUST(quorum_trackstart(quorum, CS_TRACK_CHANGES));
	MUST(quorum_trackstart(quorum0, CS_TRACK_CHANGES));
	MUST(corosync_cfg_trackstart(cfg, 0));
	MUST(cpg_local_get(cpg, &self));
	printf("call started <%u:%d> quorum types %u %u\n", self, getpid(), type, type0);
}

static void dispatch_all(void)
{
	if (cpg_dispatch(cpg, CS_DISPATCH_ALL) != CS_OK || quorum_dispatch(quorum, CS_DISPATCH_ALL) != CS_OK ||
		quorum_dispatch(quorum0, CS_DISPATCH_ALL) != CS_OK || cmap_dispatch(cmap, CS_DISPATCH_ALL) != CS_OK ||
		corosync_cfg_dispatch(cfg, CS_DISPATCH_ALL) != CS_OK) {
		puts("call disconnected");
		exit(1);
	}
}

/* Receivers print single messages, and only count those of a burst. */
static void send_messages(size_t size, int burst)
{
	char *data = malloc(size + 1);
	struct iovec part = {data, size};
	for (size_t i = 0; i < size; i++)
		data[i] = i % 251;
	if (!burst)
		SHOW(cpg_mcast_joined(cpg, CPG_TYPE_AGREED, &part, 1));
	for (int i = 0; i < burst; i++) {
		sprintf(data, "b%d", i);
		MUST((cpg_dispatch(cpg, CS_DISPATCH_ALL), cpg_mcast_joined(cpg, CPG_TYPE_AGREED, &part, 1)));
	}
	free(data);
}

static void query_group(void)
{
	struct cpg_address members[CPG_MEMBERS_MAX];
	struct cpg_iteration_description_t item;
	cpg_iteration_handle_t it;
	int count = CPG_MEMBERS_MAX;
	SHOW(cpg_membership_get(cpg, &group, members, &count));
	for (int i = 0; i < count; i++)
		printf("call member <%u:%u>\n", members[i].nodeid, members[i].pid);
	for (int kind = CPG_ITERATION_NAME_ONLY; kind <= CPG_ITERATION_ALL; kind++) {
		cs_error_t end;
		uint32_t nodes = 0, items = 0;
		SHOW(cpg_iteration_initialize(cpg, kind, kind == CPG_ITERATION_ONE_GROUP ? &group : NULL, &it));
		while ((end = cpg_iteration_next(it, &item)) == CS_OK)
			if (item.group.length == group.length && !memcmp(item.group.value, group.value, group.length))
				items++, nodes += item.nodeid;
		printf("call iteration %d items %u nodes %u end %d\n", kind, items, nodes, end);
		SHOW(cpg_iteration_finalize(it));
	}
}

static void query_quorum(void)
{
	int quorate;
	SHOW(quorum_getquorate(quorum, &quorate));
	printf("call quorate %d\n", quorate);
	SHOW(quorum_trackstart(quorum, CS_TRACK_CHANGES_ONLY));
	SHOW(votequorum_trackstart(votes, 77, CS_TRACK_CURRENT));
	SHOW(votequorum_dispatch(votes, CS_DISPATCH_ALL));
	SHOW(votequorum_trackstop(votes));
	for (unsigned node = 0; node <= 4; node++) {
		struct votequorum_info v;
		cs_error_t result = RETRY(votequorum_getinfo(votes, node, &v));
		printf("call getinfo %u = %d\n", node, result);
		if (result == CS_OK)
			printf("call node %u state %u votes %u expected %u highest %u total %u quorum %u flags %u device %u '%s'\n", v.node_id, v.node_state,
				v.node_votes, v.node_expected_votes, v.highest_expected, v.total_votes, v.quorum, v.flags, v.qdevice_votes, v.qdevice_name);
	}
}

static void query_nodes(void)
{
	corosync_cfg_node_address_t addrs[8];
	struct corosync_cfg_node_status_v1 status;
	unsigned self;
	int count;
	SHOW(corosync_cfg_local_get(cfg, &self));
	for (unsigned node = 0; node <= 3; node++) {
		SHOW(corosync_cfg_get_node_addrs(cfg, node, 8, &count, addrs));
		for (int i = 0; i < count; i++)
			printf("call address of %u on %u: %s\n", node, self, inet_ntoa(((struct sockaddr_in *)addrs[i].address)->sin_addr));
	}
	SHOW(corosync_cfg_node_status_get(cfg, 2, CFG_NODE_STATUS_V1, &status));
	for (int i = 0; i < 3; i++)
		printf("call node %u reachable %u link %d enabled %u '%s'\n", status.nodeid, status.reachable, i, status.link_status[i].enabled, status.link_status[i].dst_ipaddr);
	SHOW(corosync_cfg_kill_node(cfg, 9, "unknown"));
	SHOW(corosync_cfg_reopen_log_files(cfg));
}

static void print_key(const char *key)
{
	char data[256];
	size_t size = sizeof data;
	cmap_value_types_t type;
	cs_error_t result = RETRY(cmap_get(cmap, key, data, &size, &type));
	if (result == CS_OK)
		printf("call key %s type %d size %zu sum %u\n", key, type, size, checksum(0, data, size));
	else
		printf("call key %s = %d\n", key, result);
}

static void use_keys(void)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	size_t size = 2;
	cmap_track_handle_t track;
	cmap_iter_handle_t it;
	SHOW(cmap_track_add(cmap, "test.", CMAP_TRACK_ADD | CMAP_TRACK_MODIFY | CMAP_TRACK_DELETE | CMAP_TRACK_PREFIX, on_key, NULL, &track));
	SHOW(cmap_set_uint8(cmap, "test.a", 255));
	SHOW(cmap_set_uint8(cmap, "test.a", 255));
	SHOW(cmap_inc(cmap, "test.a"));
	SHOW(cmap_set_int64(cmap, "test.b", 0));
	SHOW(cmap_dec(cmap, "test.b"));
	SHOW(cmap_set_double(cmap, "test.c", 1.5));
	SHOW(cmap_set_string(cmap, "test.d", "text"));
	SHOW(cmap_set(cmap, "test.e", "a\0b", 3, CMAP_VALUETYPE_BINARY));
	SHOW(cmap_inc(cmap, "test.d"));
	SHOW(cmap_inc(cmap, "test.missing"));
	SHOW(cmap_get(cmap, "test.d", key, &size, NULL));
	SHOW(cmap_set(cmap, "test.f", "abc", 3, CMAP_VALUETYPE_UINT32));
	SHOW(cmap_set_uint8(cmap, "test.with space", 1));
	SHOW(cmap_set_string(cmap, "totem.cluster_name", "other"));
	SHOW(cmap_delete(cmap, "nodelist.node.0.nodeid"));
	SHOW(cmap_delete(cmap, "test.c"));
	SHOW(cmap_delete(cmap, "test.c"));
	SHOW(cmap_dispatch(cmap, CS_DISPATCH_ALL));
	SHOW(cmap_track_delete(cmap, track));
	for (const char **prefix = (const char *[]){"test.", "nodelist.", "totem.cluster_name", "runtime.votequorum.this", "absent.", NULL}; *prefix; prefix++) {
		SHOW(cmap_iter_init(cmap, *prefix, &it));
		while (cmap_iter_next(cmap, it, key, NULL, NULL) == CS_OK)
			print_key(key);
		SHOW(cmap_iter_finalize(cmap, it));
	}
	print_key("totem.rrp_mode");
}

/* The first instance misses its health checks, and libsam starts a second. */
static int run_supervised(int policy)
{
	char key[64], *state = "quorate";
	unsigned instance;
	snprintf(key, sizeof key, "resources.process.%d.state", getpid());
	MUST(sam_initialize(2000, SAM_RECOVERY_POLICY_RESTART | policy));
	MUST(sam_register(&instance));
	MUST(cmap_initialize(&cmap));
	MUST(sam_start());
	MUST(sam_hc_send());
	if (policy == SAM_RECOVERY_POLICY_CMAP)
		MUST(cmap_get_string(cmap, key, &state));
	printf("instance %u is %s\n", instance, state);
	if (instance == 1)
		pause();
	MUST(sam_stop());
	return 0;
}

static void execute(const char *line)
{
	char verb[16] = "";
	int a = 0, b = 0;
	sscanf(line, "%15s %d %d", verb, &a, &b);
	if (!strcmp(verb, "join"))
		SHOW(cpg_join(cpg, &group));
	else if (!strcmp(verb, "leave"))
		SHOW(cpg_leave(cpg, &group));
	else if (!strcmp(verb, "finalize"))
		exit(cpg_finalize(cpg) != CS_OK);
	else if (!strcmp(verb, "send"))
		send_messages(a, b);
	else if (!strcmp(verb, "await")) {
		while (burst_count < a)
			MUST(cpg_dispatch(cpg, CS_DISPATCH_ONE));
		printf("call received %u in order #%u\n", burst_count, burst_order);
	} else if (!strcmp(verb, "group"))
		query_group();
	else if (!strcmp(verb, "quorum"))
		query_quorum();
	else if (!strcmp(verb, "nodes"))
		query_nodes();
	else if (!strcmp(verb, "keys"))
		use_keys();
	else if (!strcmp(verb, "shutdown"))
		SHOW(corosync_cfg_try_shutdown(cfg, COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST));
	else if (!strcmp(verb, "expel"))
		SHOW(corosync_cfg_kill_node(cfg, a, "test"));
	else if (!strcmp(verb, "device"))
		SHOW(votequorum_qdevice_register(votes, "test"));
	else
		errx(2, "unknown command %s", verb);
	printf("call done %s", line);
}

int main(int argc, char **argv)
{
	struct pollfd fds[6] = {[0 ... 5] = {.events = POLLIN}};
	char line[64];
	setvbuf(stdin, NULL, _IONBF, 0);
	setvbuf(stdout, NULL, _IOLBF, 0);
	if (argc > 1)
		return run_supervised(strcmp(argv[1], "sam-cmap") ? SAM_RECOVERY_POLICY_QUORUM : SAM_RECOVERY_POLICY_CMAP);
	connect_all();
	cpg_fd_get(cpg, &fds[1].fd);
	quorum_fd_get(quorum, &fds[2].fd);
	quorum_fd_get(quorum0, &fds[3].fd);
	cmap_fd_get(cmap, &fds[4].fd);
	corosync_cfg_fd_get(cfg, &fds[5].fd);
	for (;;) {
		poll(fds, 6, -1);
		dispatch_all();
		if (!fds[0].revents)
			continue;
		if (!fgets(line, sizeof line, stdin))
			return 0;
		execute(line);
	}
}
