/*
 * Makes calls on some files slow or hang, when it is preloaded with LD_PRELOAD. The directory in KTS_TEST_STALLS holds up
 * to three control files, "slow-writes", "hung-writes" and "hung-syncs". Each contains the path prefix that it affects.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

static int affects(const char *control, int fd) {
  char name[512], prefix[512] = "", path[512] = "";
  snprintf(name, sizeof name, "%s/%s", getenv("KTS_TEST_STALLS"), control);
  int file = open(name, O_RDONLY);
  if (file < 0) return 0;
  ssize_t length = read(file, prefix, sizeof prefix - 1);
  close(file);
  snprintf(name, sizeof name, "/proc/self/fd/%d", fd);
  return length > 0 && readlink(name, path, sizeof path - 1) > 0 && strncmp(path, prefix, length) == 0;
}

static void before_write(int fd) {
  if (affects("slow-writes", fd)) usleep(300000);
  while (affects("hung-writes", fd)) usleep(50000);
}

static void before_sync(int fd) {
  while (affects("hung-syncs", fd)) usleep(50000);
}

#define WRAP(result, name, before, parameters, arguments) \
  result name parameters {                                \
    int saved = errno;                                    \
    before(fd);                                           \
    errno = saved;                                        \
    result(*real) parameters = dlsym(RTLD_NEXT, #name);   \
    return real arguments;                                \
  }

WRAP(ssize_t, pwrite64, before_write, (int fd, const void *bytes, size_t size, off64_t at), (fd, bytes, size, at))
WRAP(ssize_t, pwritev64, before_write, (int fd, const struct iovec *parts, int count, off64_t at), (fd, parts, count, at))
WRAP(int, fsync, before_sync, (int fd), (fd))
WRAP(int, fdatasync, before_sync, (int fd), (fd))
