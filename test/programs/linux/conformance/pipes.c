#include "show.h"
#include <sys/resource.h>

static int ends[2];

static void unnamed(void) {
  pipe2(ends, O_NONBLOCK | O_CLOEXEC);
  SHOW(fcntl(ends[1], F_GETFL));
  SHOW(read(ends[0], buffer, 1));
  SHOW(lseek(ends[0], 0, SEEK_SET));
  SHOW(fcntl(ends[1], F_SETPIPE_SZ, 5000));
  SHOW(write(ends[1], buffer, 100000));
  SHOW(write(ends[1], buffer, 1));
  SHOW(fcntl(ends[1], F_SETPIPE_SZ, 4096));
  SHOW(ready(ends[1]));
  SHOW(read(ends[0], buffer, 4096));
  SHOW(ready(ends[1]));
  SHOW(unread(ends[0]));
  close(ends[1]);
  SHOW(ready(ends[0]));
  SHOW(drain(ends[0]));
  SHOW(ready(ends[0]));

  pipe(ends);
  pid_t writer = START(_exit(write(ends[1], buffer, 500000) == 500000));
  close(ends[1]);
  SHOW(drain(ends[0]));
  SHOW(ending_of(writer));
  sprintf(buffer, "/dev/fd/%d", ends[0]);
  SHOW(read(open(buffer, O_RDONLY), buffer, 1));

  pipe(ends);
  close(ends[0]);
  SHOW(ready(ends[1]));
  CHILD(write(ends[1], "x", 1));
  CHILD(signal(SIGPIPE, SIG_IGN); SHOW(write(ends[1], "x", 1)));
}

static void named(void) {
  SHOW(mkfifo("fifo", 0666));
  SHOW(open("fifo", O_WRONLY | O_NONBLOCK));
  SHOW(truncate("fifo", 0));
  int fd = open("fifo", O_RDONLY | O_NONBLOCK);
  SHOW(ready(fd));
  SHOW(read(fd, buffer, 1));
  struct stat by_name, by_descriptor;
  stat("fifo", &by_name), fstat(fd, &by_descriptor);
  SHOW(by_name.st_mode == by_descriptor.st_mode && by_name.st_dev == by_descriptor.st_dev);
  close(fd);
  pid_t writer = START(write(open("fifo", O_WRONLY), "through", 7));
  fd = open("fifo", O_RDONLY);
  ending_of(writer);
  BYTES(read(fd, buffer, 100));
  SHOW(ready(fd));
  SHOW(ready(open("fifo", O_RDONLY | O_NONBLOCK)));
}

static void descriptors(void) {
  SHOW(syscall(SYS_close_range, 3, ~0U, 0));
  SHOW(syscall(SYS_close_range, 9, 8, 0));
  SHOW(dup3(1, 5, O_CLOEXEC) + fcntl(5, F_GETFD));
  SHOW(dup2(1, 5) + fcntl(5, F_GETFD));
  SHOW(dup3(5, 5, 0));
  SHOW(fcntl(1, F_DUPFD, 5));
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){4, 4}));
  SHOW(pipe(ends));
  SHOW(dup(1));
  SHOW(creat("too-many", 0666));
  SHOW(access("too-many", F_OK));
}

int main(void) {
  unnamed();
  named();
  descriptors();
}
