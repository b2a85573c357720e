/* Interrupts a command, and the programs that it runs, before one of their steps. To be preloaded.
 *
 * A step is a write to a block device, a sync, or a renaming. Each one is appended as a line to the file STEPS.
 * Once that has as many lines as the file STEP_LIMIT says, the next step kills the whole process group.
 * With SPARED=NAME, only the process itself is killed, and the program NAME survives but can change nothing more.
 * That saves a start of Java for each step. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define REAL(name) ((typeof(&name))dlsym(RTLD_NEXT, #name))

/* The number of steps that may still be made; negative after the interruption. */
static long steps_left(void) {
  long left = 1L << 30;
  FILE *file = fopen(getenv("STEP_LIMIT"), "r");
  if (!file) return left;
  if (fscanf(file, "%ld", &left) != 1) abort();
  fclose(file);
  if ((file = fopen(getenv("STEPS"), "r"))) {
    for (int c; (c = getc(file)) != EOF;) left -= c == '\n';
    fclose(file);
  }
  return left;
}

static int is_interrupted(const char *step) {
  long left = steps_left();
  FILE *steps = fopen(getenv("STEPS"), "a");
  if (left >= 0) fprintf(steps, "%s %s\n", program_invocation_short_name, step);
  fclose(steps);
  if (left > 0) return 0;
  const char *spared = getenv("SPARED");
  if (!spared || strcmp(spared, program_invocation_short_name)) kill(spared ? getpid() : 0, SIGKILL);
  errno = EIO;
  return 1;
}

ssize_t write(int file, const void *bytes, size_t length) {
  struct stat status;
  int is_device = !fstat(file, &status) && S_ISBLK(status.st_mode);
  return is_device && is_interrupted("write") ? -1 : REAL(write)(file, bytes, length);
}

int fsync(int file) { return is_interrupted("sync") ? -1 : REAL(fsync)(file); }
int fdatasync(int file) { return is_interrupted("sync") ? -1 : REAL(fdatasync)(file); }
int rename(const char *from, const char *to) { return is_interrupted("rename") ? -1 : REAL(rename)(from, to); }

/* A killed process doesn't clean up. */
int unlink(const char *path) { return steps_left() < 0 && strstr(path, "/sandrift/disks/") ? 0 : REAL(unlink)(path); }
