/*
 * A disk that fills up, fails, hangs and loses power, for a process that preloads this library.
 *
 * FAULTY_DISK names the directory that lies on the disk. FAULTY_DISK_CONTROL names another one,
 * whose files say how the disk is:
 *
 *   full     writes fail with ENOSPC, overwrites too, and no block is free
 *   failed   reads, writes and syncs fail with EIO
 *   hung     reads, writes and syncs wait until the file is gone
 *   slow     reads take 10 ms each, one after the other
 *   lagging  syncs take a second each
 *   undo/    has a log for each inode, of what pwrite has replaced since the last sync
 *
 * Mapped memory, and functions that are looked up in libc itself, pass it by.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/aio_abi.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

struct undo_record {
  int64_t offset;
  int64_t length;
  char replaced[];
};

static bool is_set(const char *flag) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%s", getenv("FAULTY_DISK_CONTROL"), flag);
  return access(path, F_OK) == 0;
}

static bool holds_path(const char *path) {
  const char *disk = getenv("FAULTY_DISK");
  size_t length = strlen(disk);
  return strncmp(path, disk, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

static bool holds(int fd) {
  struct stat status;
  if (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode)) {
    return false;
  }
  char link[32];
  char path[PATH_MAX] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return readlink(link, path, sizeof path - 1) > 0 && holds_path(path);
}

static bool fails_if(const char *flag, int error) {
  bool fails = is_set(flag);
  errno = fails ? error : 0;
  return fails;
}

static void wait_while_hung(void) {
  while (is_set("hung")) {
    usleep(20000);
  }
}

static bool refuses_writes(void) {
  wait_while_hung();
  return fails_if("failed", EIO) || fails_if("full", ENOSPC);
}

/* Returns -1 while no logs are kept. */
static int open_undo_log(int fd, int flags) {
  struct stat status;
  char path[PATH_MAX];
  fstat(fd, &status);
  snprintf(path, sizeof path, "%s/undo/%ju", getenv("FAULTY_DISK_CONTROL"), (uintmax_t)status.st_ino);
  return open(path, O_WRONLY | O_CLOEXEC | flags, 0600);
}

/* Opens the file again only if fd is write-only, or needs aligned buffers, since closing any
 * descriptor releases the process's locks on the file. */
static void read_replaced(int fd, struct undo_record *record) {
  if (syscall(SYS_pread64, fd, record->replaced, record->length, record->offset) >= 0) {
    return;
  }
  char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  int readable = open(link, O_RDONLY | O_CLOEXEC);
  if (syscall(SYS_pread64, readable, record->replaced, record->length, record->offset) < 0) {
    perror("faulty-disk: the bytes that a write replaces can't be read");
    abort();
  }
  close(readable);
}

static void log_replaced(int fd, off_t offset, size_t length) {
  int log = open_undo_log(fd, O_CREAT | O_APPEND);
  if (log < 0) {
    return;
  }
  struct undo_record *record = calloc(1, sizeof *record + length);
  record->offset = offset;
  record->length = length;
  read_replaced(fd, record);
  syscall(SYS_write, log, record, sizeof *record + length);
  free(record);
  close(log);
}

static bool may_sync(int fd) {
  if (holds(fd)) {
    wait_while_hung();
    if (fails_if("failed", EIO)) {
      return false;
    }
    if (is_set("lagging")) {
      sleep(1);
    }
    int log = open_undo_log(fd, O_TRUNC);
    if (log >= 0) {
      close(log);
    }
  }
  return true;
}

int fsync(int fd) {
  return may_sync(fd) ? syscall(SYS_fsync, fd) : -1;
}

int fdatasync(int fd) {
  return may_sync(fd) ? syscall(SYS_fdatasync, fd) : -1;
}

/* A part of a file is synced by mmap and msync. Here that counts for the whole file. */
static __thread void *last_mapping;
static __thread int last_mapped_fd;

void *mmap(void *at, size_t length, int protection, int flags, int fd, off_t offset) {
  void *mapping = (void *)syscall(SYS_mmap, at, length, protection, flags, fd, offset);
  if (fd >= 0) {
    last_mapping = mapping;
    last_mapped_fd = fd;
  }
  return mapping;
}

int msync(void *at, size_t length, int flags) {
  return at != last_mapping || may_sync(last_mapped_fd) ? syscall(SYS_msync, at, length, flags) : -1;
}

ssize_t write(int fd, const void *bytes, size_t length) {
  return holds(fd) && refuses_writes() ? -1 : syscall(SYS_write, fd, bytes, length);
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t offset) {
  if (holds(fd)) {
    if (refuses_writes()) {
      return -1;
    }
    log_replaced(fd, offset, length);
  }
  return syscall(SYS_pwrite64, fd, bytes, length, offset);
}

static void wait_for_turn(void) {
  static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
  static int64_t free_at_micros;
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  int64_t now = time.tv_sec * 1000000 + time.tv_nsec / 1000;
  pthread_mutex_lock(&lock);
  int64_t done_at = free_at_micros = (free_at_micros > now ? free_at_micros : now) + 10000;
  pthread_mutex_unlock(&lock);
  usleep(done_at - now);
}

ssize_t pread64(int fd, void *bytes, size_t length, off64_t offset) {
  if (holds(fd)) {
    wait_while_hung();
    if (fails_if("failed", EIO)) {
      return -1;
    }
    if (is_set("slow")) {
      wait_for_turn();
    }
  }
  return syscall(SYS_pread64, fd, bytes, length, offset);
}

/* A slow disk has nothing in the page cache. */
ssize_t preadv2(int fd, const struct iovec *parts, int count, off_t offset, int flags) {
  if (holds(fd) && (fails_if("failed", EIO) || fails_if("slow", EAGAIN))) {
    return -1;
  }
  return syscall(SYS_preadv2, fd, parts, count, offset, 0, flags);
}

static bool is_faulty(void) {
  return is_set("full") || is_set("failed") || is_set("hung") || is_set("slow") || is_set("lagging");
}

/* A faulty disk refuses asynchronous I/O, so the process turns to the calls above. One call is for one disk. */
long syscall(long number, ...) {
  static long (*real)(long, ...);
  long a[6];
  va_list list;
  va_start(list, number);
  for (int i = 0; i < 6; i++) {
    a[i] = va_arg(list, long);
  }
  va_end(list);
  if (number == SYS_io_submit && is_faulty() && holds((*(struct iocb **)a[2])->aio_fildes)) {
    errno = EAGAIN;
    return -1;
  }
  if (!real) {
    real = dlsym(RTLD_NEXT, "syscall");
  }
  return real(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

int statvfs64(const char *path, struct statvfs64 *status) {
  int (*real)(const char *, struct statvfs64 *) = dlsym(RTLD_NEXT, "statvfs64");
  int result = real(path, status);
  if (result == 0 && holds_path(path) && is_set("full")) {
    status->f_bfree = status->f_bavail = 0;
  }
  return result;
}

/* On 64 bits each has two names. */
ssize_t pwrite(int, const void *, size_t, off_t) __attribute__((alias("pwrite64")));
ssize_t pread(int, void *, size_t, off_t) __attribute__((alias("pread64")));
