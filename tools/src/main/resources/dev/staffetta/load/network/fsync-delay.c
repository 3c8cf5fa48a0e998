/*
 * A library for LD_PRELOAD that makes fsync and fdatasync slower.
 *
 * FSYNC_DELAY_FILE names a file with a struct control, which FsyncDelay.java shares with all
 * processes of one server.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define NANOS_PER_SECOND 1000000000

struct control {
  int64_t delay_nanos;
  int64_t delayed_calls;
};

static char path[PATH_MAX];
static struct control *_Atomic mapped;

/* Dovecot's processes clear their environment when they start. */
__attribute__((constructor)) static void remember_path(void) {
  const char *value = getenv("FSYNC_DELAY_FILE");
  if (value != NULL) {
    strncpy(path, value, sizeof path - 1);
  }
}

/* Maps the file at the first use, since most processes never sync. Two threads may both map it. */
static struct control *control(void) {
  if (mapped == NULL) {
    int file = open(path, O_RDWR | O_CLOEXEC);
    void *memory = mmap(NULL, sizeof(struct control), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (memory == MAP_FAILED) {
      /* A process that ran without the delay would falsify the result. */
      abort();
    }
    close(file);
    mapped = memory;
  }
  return mapped;
}

static void delay(void) {
  struct control *shared = control();
  int64_t nanos = __atomic_load_n(&shared->delay_nanos, __ATOMIC_RELAXED);
  if (nanos > 0) {
    struct timespec left = {nanos / NANOS_PER_SECOND, nanos % NANOS_PER_SECOND};
    while (nanosleep(&left, &left) != 0 && errno == EINTR) {
    }
    __atomic_add_fetch(&shared->delayed_calls, 1, __ATOMIC_RELAXED);
  }
}

int fsync(int file) {
  delay();
  return (int)syscall(SYS_fsync, file);
}

int fdatasync(int file) {
  delay();
  return (int)syscall(SYS_fdatasync, file);
}
