#include "sockets.h"
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/sendfile.h>

int main(void) {
  void *nowhere = (void *)8;
  int fd = open("file", O_RDWR | O_CREAT, 0666), udp = bound(SOCK_DGRAM, "127.0.0.1"), ends[2];
  write(fd, "hello", 5), lseek(fd, 0, SEEK_SET);
  SHOW(syscall(SYS_read, fd, nowhere, 5));
  SHOW(lseek(fd, 0, SEEK_CUR));
  SHOW(syscall(SYS_write, fd, nowhere, 5));
  SHOW(syscall(SYS_write, 99, nowhere, 5));
  SHOW(syscall(SYS_readv, fd, buffer, 5000));
  SHOW(pread(fd, buffer, 1, -1));
  SHOW(pread(fd, buffer, 1, 1L << 62));
  SHOW(sendfile(fd, fd, &(off_t){-1}, 1));
  SHOW(copy_file_range(fd, &(off_t){-5}, fd, NULL, 1, 0) < 0);
  SHOW(syscall(SYS_open, nowhere, 0));
  SHOW(syscall(SYS_fstat, fd, NULL));
  SHOW(syscall(SYS_stat, "file", NULL));
  SHOW(syscall(SYS_pipe, NULL));
  SHOW(dup(0));
  SHOW(syscall(SYS_getrandom, NULL, -1L, 0));
  SHOW(syscall(SYS_getrandom, buffer, 1, 0x100));
  SHOW(syscall(SYS_nanosleep, &(struct timespec){0, -1}, NULL));
  SHOW(syscall(SYS_clock_gettime, 99, buffer));
  SHOW(syscall(SYS_mincore, 0, -4096L, buffer));
  SHOW(mmap(NULL, -4096L, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  SHOW(kill(getpid(), 99));
  SHOW(syscall(SYS_prctl, 1, -5));
  SHOW(syscall(SYS_timer_create, CLOCK_MONOTONIC, &(struct sigevent){{0}, 99, SIGEV_SIGNAL}, buffer));
  SHOW(eventfd(0, 2));
  SHOW(dup3(0, 30, 1));
  SHOW(socket(AF_INET, SOCK_STREAM | 0x100, 0));
  SHOW(unlinkat(AT_FDCWD, "file", 1));
  SHOW(access("file", 99));
  SHOW(bind(udp, (void *)&address, 1));
  SHOW(connect(udp, (void *)&address, 5000));
  SHOW(getsockname(udp, (void *)&address, &(socklen_t){-1}));
  SHOW(getsockopt(udp, SOL_SOCKET, SO_TYPE, buffer, &(socklen_t){-1}));
  SHOW(setsockopt(udp, SOL_SOCKET, SO_RCVTIMEO, buffer, 3));
  SHOW(setsockopt(udp, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 2000000}, 16));
  SHOW(setsockopt(udp, IPPROTO_IP, IP_ADD_MEMBERSHIP, buffer, 3));
  SHOW(setsockopt(socket(AF_INET6, SOCK_DGRAM, 0), IPPROTO_IPV6, IPV6_ADD_MEMBERSHIP, buffer, 7));
  SHOW(set_option(udp, IPPROTO_TCP, TCP_NODELAY, 1));
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  SHOW(set_option(ends[0], IPPROTO_TCP, TCP_NODELAY, 1));
  SHOW(sendmsg(ends[0], &(struct msghdr){.msg_control = buffer, .msg_controllen = 1L << 40}, 0));
  SHOW(sendmsg(ends[0], &(struct msghdr){.msg_control = &(struct cmsghdr){1UL << 31, SOL_SOCKET, SCM_RIGHTS}, .msg_controllen = 16}, 0));
  memset(buffer, 'x', 5000);
  SHOW(open(buffer, O_RDONLY));
  SHOW(symlink(buffer, "long"));
}
