/*
 * Sets a process's clocks back, as a hypervisor does that hides a pause. For LD_PRELOAD.
 *
 * The file $STOPPED_CLOCK holds the hidden nanoseconds, as 8 bytes in the machine's order.
 * Raise them only while the process is stopped, and by less than it has been stopped.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL

static const int64_t none;
static const volatile int64_t *hidden = &none;

__attribute__((constructor)) static void map_file(void) {
  const char *path = getenv("STOPPED_CLOCK");
  int file = path ? open(path, O_RDONLY) : -1;
  void *mapped = mmap(NULL, sizeof *hidden, PROT_READ, MAP_SHARED, file, 0);
  if (mapped == MAP_FAILED) {
    abort();
  }
  hidden = mapped;
  close(file);
}

static struct timespec shifted(struct timespec time, int64_t nanos) {
  int64_t sum = time.tv_sec * SECOND + time.tv_nsec + nanos;
  return (struct timespec){sum / SECOND, sum % SECOND};
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  static int (*real)(clockid_t, struct timespec *);
  if (!real) {
    real = dlsym(RTLD_NEXT, "clock_gettime");
  }
  int64_t before;
  int result;
  do { /* The process may be stopped between the two readings. */
    before = *hidden;
    result = real(clock, time);
  } while (before != *hidden);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC)) {
    *time = shifted(*time, -before);
  }
  return result;
}

int gettimeofday(struct timeval *time, void *zone) {
  (void)zone;
  struct timespec now;
  int result = clock_gettime(CLOCK_REALTIME, &now);
  *time = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
  return result;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *until) {
  static int (*real)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
  if (!real) {
    real = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  }
  struct timespec later = shifted(*until, *hidden);
  return real(condition, mutex, &later);
}
