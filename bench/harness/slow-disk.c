/*
 * Preloaded into a broker, slows down the partition directories of topics whose names start with "slow-disk": every
 * write to a segment file, and every creation, rename, removal and truncation of a file.
 * It stands in for a throttled volume, and works for Node.js and Java without privileges.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define DELAY_MICROSECONDS 300000

static void delay_path(const char *path) {
  const char *partition = strstr(path, "/slow-disk");
  if (partition && strchr(partition + 1, '/')) usleep(DELAY_MICROSECONDS);
}

static void delay_file(int fd, const char *suffix) {
  char link[32], path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (length < 4) return;
  path[length] = 0;
  if (strcmp(path + length - strlen(suffix), suffix) == 0) delay_path(path);
}

#define DELAYED(name, parameters, arguments)              \
  ssize_t name parameters {                               \
    static ssize_t(*real) parameters;                     \
    if (real == NULL) real = dlsym(RTLD_NEXT, #name);     \
    delay_file(fd, ".log");                               \
    return real arguments;                                \
  }

DELAYED(write, (int fd, const void *bytes, size_t size), (fd, bytes, size))
DELAYED(pwrite, (int fd, const void *bytes, size_t size, off_t at), (fd, bytes, size, at))
DELAYED(pwrite64, (int fd, const void *bytes, size_t size, off64_t at), (fd, bytes, size, at))
DELAYED(pwritev, (int fd, const struct iovec *parts, int count, off_t at), (fd, parts, count, at))
DELAYED(pwritev64, (int fd, const struct iovec *parts, int count, off64_t at), (fd, parts, count, at))

#define DELAYED_CHANGE(name, parameters, arguments, delay) \
  int name parameters {                                    \
    static int(*real) parameters;                          \
    if (real == NULL) real = dlsym(RTLD_NEXT, #name);      \
    delay;                                                 \
    return real arguments;                                 \
  }

DELAYED_CHANGE(rename, (const char *from, const char *to), (from, to), delay_path(from))
DELAYED_CHANGE(unlink, (const char *path), (path), delay_path(path))
DELAYED_CHANGE(ftruncate, (int fd, off_t size), (fd, size), delay_file(fd, ""))
DELAYED_CHANGE(ftruncate64, (int fd, off64_t size), (fd, size), delay_file(fd, ""))

/* Opening a file that already exists does not write to the disk, even with O_CREAT. */
#define DELAYED_OPEN(name)                                          \
  int name(const char *path, int flags, ...) {                      \
    static int (*real)(const char *, int, ...);                     \
    if (real == NULL) real = dlsym(RTLD_NEXT, #name);               \
    va_list rest;                                                   \
    va_start(rest, flags);                                          \
    int mode = va_arg(rest, int);                                   \
    va_end(rest);                                                   \
    if ((flags & O_CREAT) && access(path, F_OK)) delay_path(path);  \
    return real(path, flags, mode);                                 \
  }

DELAYED_OPEN(open)
DELAYED_OPEN(open64)
