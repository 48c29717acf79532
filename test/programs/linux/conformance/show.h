// What the programs in this folder share. They print what calls return, and nothing that depends on the machine or on timing.
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static char buffer[1 << 20];

__attribute__((constructor)) static void prepare(void) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  umask(022);
}

static long show(const char *call, long result) {
  if (result == -1) printf("%s: %s\n", call, strerrorname_np(errno));
  else printf("%s = %ld\n", call, result);
  return result;
}

static long show_bytes(const char *call, long count) {
  if (count < 0) return show(call, count);
  printf("%s = %ld \"", call, count);
  for (long at = 0; at < count && at < 40; at++) putchar(buffer[at] >= ' ' ? buffer[at] : '.');
  puts("\"");
  return count;
}

// Prints an expression, and its result or its error.
#define SHOW(...) show(#__VA_ARGS__, (long)(__VA_ARGS__))
// The same for a call that fills `buffer`.
#define BYTES(...) show_bytes(#__VA_ARGS__, __VA_ARGS__)
// Runs statements in a new process, and returns its id.
#define START(...) ({ pid_t started = fork(); if (started == 0) { __VA_ARGS__; _exit(0); } started; })
// The same, but waits for the process, and prints how it has ended.
#define CHILD(...) show("child", ending_of(START(__VA_ARGS__)))

// The exit status of a child, or 1000 plus its signal.
static int ending_of(pid_t child) {
  int status;
  while (waitpid(child, &status, 0) < 0 && errno == EINTR) continue;
  return WIFEXITED(status) ? WEXITSTATUS(status) : 1000 + WTERMSIG(status);
}

static int ready(int fd) {
  struct pollfd entry = {fd, POLLIN | POLLOUT | POLLRDHUP};
  poll(&entry, 1, 0);
  return entry.revents;
}

// Waits for some events, or for an error or a hang-up, and returns the descriptor.
static int await(int fd, int events) {
  poll(&(struct pollfd){fd, events}, 1, -1);
  return fd;
}

static int unread(int fd) {
  int count;
  return ioctl(fd, FIONREAD, &count) < 0 ? -1 : count;
}

static long size_of(int fd) {
  struct stat status;
  return fstat(fd, &status) < 0 ? -1 : status.st_size;
}

// Reads up to the end, and returns the number of bytes.
static long drain(int fd) {
  long total = 0;
  for (long count; (count = read(fd, buffer, sizeof buffer)) > 0;) total += count;
  return total;
}
