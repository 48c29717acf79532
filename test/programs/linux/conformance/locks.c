#include "show.h"
#include <sys/file.h>

static int lock(int fd, int command, int type, long start, long length) {
  return fcntl(fd, command, &(struct flock){type, SEEK_SET, start, length});
}

static void conflict(int fd, int command, long start, long length) {
  struct flock found = {F_WRLCK, SEEK_SET, start, length};
  fcntl(fd, command, &found);
  printf("type %d, from %ld, length %ld, of the parent %d\n", found.l_type, found.l_start, found.l_len, found.l_pid == getppid());
}

int main(void) {
  int first = open("file", O_RDWR | O_CREAT, 0666), second = open("file", O_RDWR), ends[2];
  SHOW(flock(first, LOCK_SH) + flock(second, LOCK_SH));
  SHOW(flock(first, LOCK_EX | LOCK_NB));
  SHOW(flock(second, LOCK_EX | LOCK_NB));
  CHILD(SHOW(flock(second, LOCK_EX | LOCK_NB)));
  SHOW(flock(first, LOCK_SH | LOCK_NB));
  pid_t waiter = START(close(second); _exit(flock(first, LOCK_EX)));
  close(second);
  SHOW(ending_of(waiter));

  SHOW(lock(first, F_SETLK, F_WRLCK, 0, 10) + lock(first, F_SETLK, F_WRLCK, 10, 10));
  CHILD(conflict(first, F_GETLK, 0, 0));
  SHOW(lock(first, F_SETLK, F_UNLCK, 5, 2));
  CHILD(conflict(first, F_GETLK, 5, 2); conflict(first, F_GETLK, 6, 0); SHOW(lock(first, F_SETLK, F_RDLCK, 0, 1)));
  SHOW(lock(first, F_OFD_SETLK, F_RDLCK, 0, 1));
  close(open("file", O_RDONLY));
  CHILD(conflict(first, F_GETLK, 0, 0));
  SHOW(lock(first, F_GETLK, F_UNLCK, 0, 0));
  SHOW(lock(first, F_SETLK, F_WRLCK, 1, -2));

  second = open("file", O_RDONLY);
  SHOW(lock(second, F_OFD_SETLK, F_WRLCK, 0, 0));
  SHOW(lock(second, F_OFD_SETLK, F_RDLCK, 100, 0));
  conflict(first, F_OFD_GETLK, 0, 0);
  SHOW(fcntl(first, F_OFD_SETLK, &(struct flock){F_RDLCK, .l_pid = 1}));
  close(second);
  conflict(first, F_OFD_GETLK, 0, 0);

  // Whichever process comes second is told of the deadlock.
  pipe(ends);
  lock(first, F_SETLK, F_WRLCK, 0, 1);
  waiter = START(lock(first, F_SETLK, F_WRLCK, 1, 1); write(ends[1], "", 1); _exit(lock(first, F_SETLKW, F_WRLCK, 0, 1) ? errno : 0));
  read(ends[0], buffer, 1);
  int error = lock(first, F_SETLKW, F_WRLCK, 1, 1) ? errno : 0;
  close(first);
  SHOW(error + ending_of(waiter) == EDEADLK);
}
