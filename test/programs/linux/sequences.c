// Makes a random sequence of calls that never block, and prints each result. Its argument is a list of seeds.
#include "conformance/show.h"
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/socket.h>

enum { STEPS = 600, FD_FIRST = 3, FD_COUNT = 10 };
static uint64_t state;

static int below(int limit) {
  state = state * 6364136223846793005 + 1442695040888963407;
  return (state >> 33) % limit;
}

#define ANY(type, ...) ((type[]){__VA_ARGS__})[below(sizeof((type[]){__VA_ARGS__}) / sizeof(type))]
#define PATH ANY(char *, "a", "a", "b", "b", "c", "d", "d", "d/a", "d/b", "d/a/b", "a/b", "d/", "a/", "d/../a", "./b")

static int type_of(int fd) {
  struct stat status;
  return fstat(fd, &status) < 0 ? -1 : status.st_mode & S_IFMT;
}

// The size and the links of a folder depend on the file system.
static long describe(int result, struct stat *status) {
  if (result < 0) return -1;
  return S_ISDIR(status->st_mode) ? status->st_mode : status->st_mode + 1000000 * (status->st_nlink + 100 * status->st_size);
}

static void change_names(void) {
  char *path = PATH, *other = PATH;
  int flags = ANY(int, O_RDONLY, O_WRONLY, O_RDWR, O_RDWR) | ANY(int, 0, O_CREAT, O_CREAT, O_CREAT | O_EXCL, O_DIRECTORY);
  flags |= ANY(int, 0, 0, O_APPEND, O_TRUNC, O_NOFOLLOW);
  struct stat status;
  printf("%s %s %o: ", path, other, flags);
  switch (below(14)) {
    case 0: SHOW(mkdir(path, 0777)); break;
    case 1: SHOW(rmdir(path)); break;
    case 2: case 3: SHOW(unlink(path)); break;
    case 4: SHOW(rename(path, other)); break;
    case 5: SHOW(link(path, other)); break;
    case 6: SHOW(symlink(other, path)); break;
    case 7: SHOW(describe(stat(path, &status), &status)); break;
    case 8: SHOW(describe(lstat(path, &status), &status)); break;
    case 9: SHOW(truncate(path, 7)); break;
    default: SHOW(open(path, flags | O_NONBLOCK, 0666));
  }
}

static void create(void) {
  int ends[2], type = ANY(int, SOCK_STREAM, SOCK_STREAM, SOCK_SEQPACKET);
  printf("%d: ", type);
  switch (below(4)) {
    case 0: SHOW(pipe2(ends, O_NONBLOCK) ?: ends[0]); break;
    case 1: SHOW(socketpair(AF_UNIX, type | SOCK_NONBLOCK, 0, ends) ?: ends[0]); break;
    case 2: SHOW(eventfd(0, EFD_NONBLOCK)); break;
    default: SHOW(epoll_create1(0));
  }
}

// The order of events is left out.
static long sum_of_events(int epoll) {
  struct epoll_event events[50];
  long count = epoll_wait(epoll, events, 50, 0), sum = 0;
  for (int index = 0; index < count; index++) sum += events[index].events * 100 + events[index].data.fd;
  return count < 0 ? -1 : sum;
}

static void use_descriptor(void) {
  int fd = FD_FIRST + below(FD_COUNT), other = FD_FIRST + below(FD_COUNT), length = ANY(int, 0, 1, 5, 8, 30), offset = below(40);
  int choice = below(3), type = type_of(fd);
  struct flock range = {choice, SEEK_SET, offset, length};
  struct epoll_event event = {ANY(int, EPOLLIN, EPOLLOUT, EPOLLIN | EPOLLRDHUP) | ANY(int, 0, EPOLLONESHOT), {.fd = other}};
  struct stat status;
  // Kernels differ in what they allow on descriptors that are no files.
  int has_position = type != 0 && type != S_IFDIR;
  memset(buffer, 'a' + below(26), length);
  printf("%d (%o) %d, length %d, offset %d, choice %d: ", fd, type, other, length, offset, choice);
  switch (below(24)) {
    case 0: case 1: SHOW(close(fd)); break;
    case 2: SHOW(dup2(fd, other)); break;
    case 3: case 4: case 5: SHOW(write(fd, buffer, type == 0 ? 8 : length)); break;
    case 6: case 7: BYTES(read(fd, buffer, length)); break;
    case 8: SHOW(has_position ? pwrite(fd, buffer, length, offset) : 0); break;
    case 9: BYTES(has_position ? pread(fd, buffer, length, offset) : 0); break;
    case 10: SHOW(has_position ? lseek(fd, offset - 10, choice) : 0); break;
    case 11: SHOW(ftruncate(fd, offset)); break;
    case 12: SHOW(type == 0 ? 0 : describe(fstat(fd, &status), &status)); break;
    case 13: SHOW(ready(fd)); break;
    case 14: SHOW(shutdown(fd, choice)); break;
    case 15: BYTES(recv(fd, buffer, length, choice ? MSG_PEEK : 0)); break;
    case 16: SHOW(type == S_IFREG ? flock(fd, (int[]){LOCK_SH, LOCK_EX, LOCK_UN}[choice] | LOCK_NB) : 0); break;
    case 17: SHOW(type == S_IFREG ? fcntl(fd, F_OFD_SETLK, &range) : 0); break;
    case 18: SHOW(type == S_IFREG ? fcntl(fd, F_SETLK, &range) : 0); break;
    case 19: SHOW(fcntl(fd, F_GETFL)); break;
    case 20: SHOW(epoll_ctl(fd, 1 + choice, other, &event)); break;
    case 21: case 22: SHOW(epoll_ctl(fd, EPOLL_CTL_ADD, other, &event)); break;
    default: SHOW(sum_of_events(fd));
  }
}

static void run(const char *seed) {
  state = atol(seed);
  mkdir(seed, 0777), chdir(seed);
  for (int step = 0; step < STEPS; step++) {
    printf("%s.%d ", seed, step);
    ANY(typeof(&create), change_names, change_names, create, use_descriptor, use_descriptor, use_descriptor, use_descriptor,
        use_descriptor, use_descriptor, use_descriptor, use_descriptor, use_descriptor)();
    syscall(SYS_close_range, FD_FIRST + FD_COUNT, ~0U, 0);
  }
}

int main(int count, char **arguments) {
  signal(SIGPIPE, SIG_IGN);
  setvbuf(stdout, NULL, _IOFBF, 0);
  for (int index = 1; index < count; index++)
    if (ending_of(START(run(arguments[index]); fflush(stdout))) != 0) return 1;
}
