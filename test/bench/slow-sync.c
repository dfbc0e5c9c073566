// A preloaded library that makes every sync take at least 2 ms, as on a cloud volume.
#define _GNU_SOURCE
#include <errno.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { SYNC_NS = 2000000, SECOND_NS = 1000000000 };

static int slowly(long call, int handle) {
  struct timespec end;
  clock_gettime(CLOCK_MONOTONIC, &end);
  end.tv_sec += (end.tv_nsec + SYNC_NS) / SECOND_NS;
  end.tv_nsec = (end.tv_nsec + SYNC_NS) % SECOND_NS;
  int result = syscall(call, handle);
  while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == EINTR) continue;
  return result;
}

int fsync(int handle) { return slowly(SYS_fsync, handle); }
int fdatasync(int handle) { return slowly(SYS_fdatasync, handle); }
