/* Preloaded into QEMU 7.2 so that COLO works with its emulator, on a machine without KVM.
 * It uses symbols that QEMU exports for its modules. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <stdbool.h>
#include <unistd.h>

void *qemu_get_cpu(int index);
void qemu_cpu_kick(void *cpu);
void tlb_flush(void *cpu);
void *qemu_add_vm_change_state_handler(void (*changed)(void *, bool, int), void *data);

static int (*library_wait)(pthread_cond_t *, pthread_mutex_t *);

static void each_cpu(void (*act)(void *))
{
	for (int i = 0; qemu_get_cpu(i); i++)
		act(qemu_get_cpu(i));
}

/* The emulator notices a store to a page only until its TLB knows the page as dirty, and a
 * checkpoint does not make it forget that. */
static void forget_dirty_pages(void *data, bool running, int state)
{
	if (running)
		each_cpu(tlb_flush);
}

/* The thread that makes checkpoints waits for the emulated processors with a lock that it
 * does not hold. Its loop tolerates an early return, so it polls instead. */
int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *lock)
{
	if (lock->__data.__owner == gettid())
		return library_wait(condition, lock);
	each_cpu(qemu_cpu_kick);
	return usleep(200), 0;
}

__attribute__((constructor)) static void load(void)
{
	library_wait = dlvsym(RTLD_NEXT, "pthread_cond_wait", "GLIBC_2.3.2");
	qemu_add_vm_change_state_handler(forget_dirty_pages, NULL);
}
