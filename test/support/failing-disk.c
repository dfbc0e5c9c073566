// A preloaded library that fails one sync the way Linux does: the unwritten pages stay readable, but never reach the
// disk unless they are written again. For node.db and its WAL, it keeps the disk's content in FILE.disk.
// To fail the next sync of a path that ends in SUFFIX, write "SUFFIX ERRNO THREAD" to the file that $FAILING_DISK
// names. THREAD is "main" or "worker".
// Each successful sync appends "SIZE PATH" to the file that $SYNC_LOG names, if it is set.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { PAGE = 4096, MAX_PAGES = 1 << 16 };
static char database_pages[MAX_PAGES], wal_pages[MAX_PAGES];

static int ends_with(const char *text, const char *suffix) {
  size_t length = strlen(text), wanted = strlen(suffix);
  return length >= wanted && strcmp(text + length - wanted, suffix) == 0;
}

// Fills in the path of the handle. Returns the file's dirty flags, or NULL if the file is not tracked.
static char *look_up(int handle, char *path) {
  char link[64];
  snprintf(link, sizeof link, "/proc/self/fd/%d", handle);
  ssize_t length = readlink(link, path, PATH_MAX - 1);
  path[length < 0 ? 0 : length] = 0;
  return ends_with(path, "/node.db") ? database_pages : ends_with(path, "/node.db-wal") ? wal_pages : NULL;
}

static int take_planned_error(const char *path) {
  FILE *plan = fopen(getenv("FAILING_DISK"), "r");
  if (plan == NULL) return 0;
  char suffix[256], thread[16];
  int error, fields = fscanf(plan, "%255s %d %15s", suffix, &error, thread);
  fclose(plan);
  const char *own_thread = syscall(SYS_gettid) == getpid() ? "main" : "worker";
  if (fields != 3 || !ends_with(path, suffix) || strcmp(thread, own_thread) != 0) return 0;
  unlink(getenv("FAILING_DISK"));
  return error;
}

static void write_back(int handle, const char *path, char *dirty) {
  char name[PATH_MAX + 8], bytes[PAGE];
  struct stat status;
  fstat(handle, &status);
  snprintf(name, sizeof name, "%s.disk", path);
  int disk = open(name, O_WRONLY | O_CREAT, 0600);
  for (long page = 0; page * PAGE < status.st_size; page++) {
    if (!dirty[page]) continue;
    dirty[page] = 0;
    syscall(SYS_pwrite64, disk, bytes, pread(handle, bytes, PAGE, page * PAGE), page * PAGE);
  }
  if (ftruncate(disk, status.st_size) != 0) abort();
  close(disk);
}

ssize_t pwrite64(int handle, const void *bytes, size_t size, off64_t offset) {
  char path[PATH_MAX], *dirty = look_up(handle, path);
  ssize_t written = syscall(SYS_pwrite64, handle, bytes, size, offset);
  for (long page = offset / PAGE; dirty != NULL && page * PAGE < offset + written; page++) dirty[page] = 1;
  return written;
}

ssize_t pwrite(int handle, const void *bytes, size_t size, off_t offset) {
  return pwrite64(handle, bytes, size, offset);
}

static void log_sync(int handle, const char *path) {
  if (getenv("SYNC_LOG") == NULL) return;
  struct stat status;
  fstat(handle, &status);
  int log = open(getenv("SYNC_LOG"), O_WRONLY | O_CREAT | O_APPEND, 0600);
  dprintf(log, "%lld %s\n", (long long)status.st_size, path);
  close(log);
}

int fsync(int handle) {
  char path[PATH_MAX], *dirty = look_up(handle, path);
  int error = take_planned_error(path);
  if (error == 0) {
    if (dirty != NULL) write_back(handle, path, dirty);
    log_sync(handle, path);
    return 0;
  }
  if (dirty != NULL) memset(dirty, 0, MAX_PAGES);
  errno = error;
  return -1;
}

int fdatasync(int handle) { return fsync(handle); }
