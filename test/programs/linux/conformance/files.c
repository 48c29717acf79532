#include "show.h"
#include <sys/mman.h>
#include <sys/sendfile.h>

static void positions(void) {
  int fd = open("file", O_RDWR | O_CREAT | O_EXCL, 0666);
  SHOW(open("file", O_RDWR | O_CREAT | O_EXCL, 0666));
  SHOW(writev(fd, (struct iovec[]){{"hello ", 6}, {"", 0}, {"world", 5}}, 3));
  SHOW(lseek(fd, -5, SEEK_CUR));
  SHOW(unread(fd));
  BYTES(read(dup(fd), buffer, 100));
  BYTES(read(fd, buffer, 100));
  SHOW(lseek(fd, -50, SEEK_END));
  SHOW(pwrite(fd, "!", 1, 15));
  BYTES(preadv(fd, (struct iovec[]){{buffer, 3}, {buffer + 3, 50}}, 2, 1));
  int appending = open("file", O_WRONLY | O_APPEND);
  SHOW(pwrite(appending, "a", 1, 0));
  SHOW(write(appending, "b", 1));
  SHOW(lseek(appending, 0, SEEK_CUR));
  SHOW(fcntl(appending, F_GETFL));
  SHOW(read(appending, buffer, 1));
  SHOW(ftruncate(open("file", O_RDONLY), 0));
  SHOW(truncate("file", 4));
  SHOW(fsync(fd) + fdatasync(fd));
  SHOW(write(open("file", O_WRONLY | O_SYNC), "J", 1));
  BYTES(pread(fd, buffer, 100, 0));
}

static void holes(void) {
  int fd = open("sparse", O_RDWR | O_CREAT, 0666);
  SHOW(ftruncate(fd, 2L << 30));
  SHOW(pwrite(fd, "far", 3, 5L << 30));
  SHOW(size_of(fd));
  BYTES(pread(fd, buffer, 10, (5L << 30) - 2));
  SHOW(lseek(fd, 6L << 30, SEEK_DATA));
  SHOW(lseek(fd, 5L << 30, SEEK_HOLE));
  SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 1, 5L << 30));
  SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE, 0, 1));
  BYTES(pread(fd, buffer, 10, 5L << 30));
  SHOW(ftruncate(fd, 0) + fallocate(fd, 0, 10, 90) + fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 500));
  SHOW(size_of(fd));
  SHOW(fallocate(fd, 0, 0, 0));
}

static void copies(void) {
  int from = open("file", O_RDWR), to = open("copy", O_RDWR | O_CREAT, 0666), ends[2];
  off_t offset = 1;
  SHOW(sendfile(to, from, &offset, 2));
  SHOW(offset);
  SHOW(sendfile(to, from, NULL, 1L << 32));
  SHOW(copy_file_range(from, &offset, to, NULL, 100, 0));
  SHOW(copy_file_range(from, &offset, to, NULL, 100, 1));
  SHOW(copy_file_range(to, &(off_t){0}, to, &(off_t){1}, 3, 0));
  BYTES(pread(to, buffer, 100, 0));
  pipe(ends);
  SHOW(sendfile(ends[1], to, &(off_t){0}, 100));
  BYTES(read(ends[0], buffer, 100));
}

static void without_names(void) {
  struct stat status;
  int fd = open("copy", O_RDWR);
  SHOW(unlink("copy") + fstat(fd, &status) + status.st_nlink);
  SHOW(write(fd, "still", 5) + fsync(fd));
  BYTES(pread(fd, buffer, 100, 0));
  sprintf(buffer, "/proc/self/fd/%d", fd);
  BYTES(read(open(buffer, O_RDONLY), buffer, 100));
  SHOW(lseek(fd, 0, SEEK_CUR));
  fd = open(".", O_TMPFILE | O_RDWR | O_EXCL, 0600);
  SHOW(write(fd, "abc", 3) + fstat(fd, &status) + status.st_nlink);
  fd = memfd_create("memory", MFD_CLOEXEC);
  SHOW(write(fd, "abc", 3) + size_of(fd) + fcntl(fd, F_GETFD));
}

static void devices(void) {
  SHOW(write(open("/dev/null", O_WRONLY | O_TRUNC), "abc", 3));
  BYTES(read(open("/dev/null", O_RDONLY), buffer, 3));
  BYTES(pread(open("/dev/zero", O_RDONLY), buffer, 3, 7));
  SHOW(pwrite(open("/dev/null", O_WRONLY), "abc", 3, 7));
  SHOW(read(open("/dev/urandom", O_RDONLY), buffer, 16));
}

int main(void) {
  positions();
  holes();
  copies();
  without_names();
  devices();
}
