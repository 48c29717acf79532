#include "show.h"
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/select.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>

static int watch(int epoll, int operation, int fd, unsigned events) {
  return epoll_ctl(epoll, operation, fd, &(struct epoll_event){events, {.fd = fd}});
}

// The events of the first descriptor that is ready.
static int next(int epoll, int ms) {
  struct epoll_event event;
  return epoll_wait(epoll, &event, 1, ms) == 1 ? event.events : 0;
}

static long count_of(int fd) {
  uint64_t count;
  return read(fd, &count, 8) < 0 ? -1 : count;
}

static void epolls(void) {
  int epoll = epoll_create1(0), outer = epoll_create1(0), ends[2];
  pipe(ends);
  SHOW(watch(epoll, EPOLL_CTL_MOD, ends[0], EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, ends[0], EPOLLIN) + watch(outer, EPOLL_CTL_ADD, epoll, EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, ends[0], EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, outer, EPOLLIN));
  SHOW(watch(epoll, EPOLL_CTL_ADD, creat("file", 0666), EPOLLIN));
  SHOW(next(outer, 5));
  unsigned modes[] = {EPOLLIN, EPOLLIN | EPOLLET, EPOLLIN | EPOLLONESHOT, EPOLLRDNORM};
  for (int index = 0; index < 4; index++) {
    watch(epoll, EPOLL_CTL_MOD, ends[0], modes[index]);
    for (int round = 0; round < 2; round++) {
      write(ends[1], "x", 1);
      SHOW(next(outer, 0));
      SHOW(next(epoll, 0));
      SHOW(next(epoll, 0));
    }
  }
  int copy = dup(ends[0]);
  close(ends[0]), close(ends[1]);
  SHOW(next(epoll, 0));
  close(copy);
  SHOW(next(epoll, 0));
}

static void selects(void) {
  int ends[2];
  fd_set reads, writes;
  struct timeval limit = {0, 5000};
  pipe(ends);
  FD_ZERO(&reads);
  FD_ZERO(&writes);
  FD_SET(ends[0], &reads);
  SHOW(select(ends[1] + 1, &reads, NULL, NULL, &limit) + limit.tv_usec + FD_ISSET(ends[0], &reads));
  pid_t writer = START(usleep(2000); write(ends[1], "x", 1));
  FD_SET(ends[0], &reads);
  SHOW(select(ends[1] + 1, &reads, NULL, NULL, NULL) + ending_of(writer));
  FD_SET(ends[1], &writes);
  SHOW(pselect(ends[1] + 1, &reads, &writes, NULL, NULL, NULL));
  close(ends[1]);
  SHOW(select(ends[1] + 1, &reads, &writes, NULL, NULL));
  struct pollfd entries[] = {{ends[0], POLLIN}, {ends[1], POLLIN}, {-1, POLLIN}};
  SHOW(poll(entries, 3, -1));
  printf("%d %d %d\n", entries[0].revents, entries[1].revents, entries[2].revents);
}

static void counters(void) {
  int fd = eventfd(2, EFD_NONBLOCK), semaphore = eventfd(2, EFD_SEMAPHORE);
  SHOW(eventfd_write(fd, 3) + count_of(fd));
  SHOW(count_of(fd));
  SHOW(eventfd_write(fd, -2) + ready(fd));
  SHOW(eventfd_write(fd, 1));
  SHOW(count_of(semaphore) + ready(semaphore));
  struct itimerspec setting;
  fd = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK);
  SHOW(timerfd_settime(fd, 0, &(struct itimerspec){{7, 0}, {100, 0}}, NULL) + count_of(fd));
  SHOW(timerfd_settime(fd, 0, &(struct itimerspec){{0, 0}, {0, 2000000}}, &setting) + setting.it_interval.tv_sec);
  SHOW(count_of(await(fd, POLLIN)));
  SHOW(timerfd_settime(fd, TFD_TIMER_ABSTIME, &(struct itimerspec){{0, 0}, {0, 1}}, NULL) + count_of(await(fd, POLLIN)));
  SHOW(timerfd_create(CLOCK_THREAD_CPUTIME_ID, 0));
}

static void signals(void) {
  sigset_t set;
  struct signalfd_siginfo records[3];
  sigemptyset(&set), sigaddset(&set, SIGUSR1), sigaddset(&set, SIGUSR2);
  sigprocmask(SIG_BLOCK, &set, NULL);
  int fd = signalfd(-1, &set, SFD_NONBLOCK);
  SHOW(read(fd, records, sizeof records));
  kill(getpid(), SIGUSR2), kill(getpid(), SIGUSR1);
  SHOW(ready(fd));
  SHOW(read(fd, records, sizeof records));
  SHOW(records[0].ssi_signo);
}

int main(void) {
  epolls();
  selects();
  counters();
  signals();
}
