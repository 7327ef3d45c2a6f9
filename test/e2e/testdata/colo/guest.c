/* The only process of the test's guest. For every byte that a client sends to port 7000 it
 * draws a number, keeps it in memory and on its disk, and answers
 *
 *	COUNT DRAWN BEFORE-IN-MEMORY BEFORE-ON-DISK
 *
 * No second guest draws the same, so every answer takes a checkpoint, and the next answer
 * shows whether the guest that gives it still knows the last one. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <glob.h>
#include <linux/input.h>
#include <net/if.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/reboot.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <x86intrin.h>

static long must(long result, const char *what)
{
	if (result < 0) {
		perror(what);
		exit(1);
	}
	return result;
}

static void load_modules(void)
{
	glob_t found;
	glob("/*.ko", 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		must(syscall(SYS_finit_module, open(found.gl_pathv[i], O_RDONLY), "", 0), found.gl_pathv[i]);
}

static int listen_at(const char *address)
{
	int s = must(socket(AF_INET, SOCK_STREAM, 0), "socket"), on = 1;
	struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr.s_addr = inet_addr(address)};
	struct ifreq nic = {.ifr_name = "eth0"};
	*(struct sockaddr_in *)&nic.ifr_addr = at;
	must(ioctl(s, SIOCSIFADDR, &nic), "address");
	nic.ifr_flags = IFF_UP;
	must(ioctl(s, SIOCSIFFLAGS, &nic), "up");
	at.sin_port = htons(7000);
	must(setsockopt(s, IPPROTO_TCP, TCP_THIN_LINEAR_TIMEOUTS, &on, sizeof on), "linear timeouts");
	must(bind(s, (struct sockaddr *)&at, sizeof at), "bind");
	must(listen(s, 1), "listen");
	return s;
}

static void await_power_button(void)
{
	struct input_event pressed;
	must(read(must(open("/dev/input/event0", O_RDONLY), "button"), &pressed, sizeof pressed), "button");
	puts("the guest shuts down");
	reboot(RB_POWER_OFF);
}

int main(void)
{
	static unsigned long long sector[64] __attribute__((aligned(4096)));
	unsigned long long count = 0, drawn = 0;
	must(mount("dev", "/dev", "devtmpfs", 0, NULL), "/dev");
	load_modules();
	if (fork() == 0)
		await_power_button();
	int disk = must(open("/dev/vda", O_RDWR | O_DIRECT), "disk");
	for (int s = listen_at(getenv("address"));;) {
		int client = accept(s, NULL, NULL);
		for (char byte; read(client, &byte, 1) == 1;) {
			must(pread(disk, sector, sizeof sector, 0), "read");
			unsigned long long in_memory = drawn, on_disk = sector[0];
			sector[0] = drawn = __rdtsc();
			must(pwrite(disk, sector, sizeof sector, 0), "write");
			dprintf(client, "%llu %llu %llu %llu\n", ++count, drawn, in_memory, on_disk);
		}
		close(client);
	}
}
