#include "show.h"
#include <sys/mman.h>

enum { PAGE = 4096, BOTH = PROT_READ | PROT_WRITE, ANONYMOUS = MAP_PRIVATE | MAP_ANONYMOUS };

static void files(void) {
  int fd = open("file", O_RDWR | O_CREAT, 0666);
  write(fd, "hello", 5);
  char *shared = mmap(NULL, 3 * PAGE, BOTH, MAP_SHARED, fd, 0), *private = mmap(NULL, PAGE, BOTH, MAP_PRIVATE, fd, 0);
  shared[0] = 'J';
  BYTES(pread(fd, buffer, 10, 0));
  private[1] = 'u';
  pwrite(fd, "y", 1, 4);
  printf("%s %s\n", shared, private);
  CHILD(shared[2] = private[2] = 'r');
  printf("%s %s\n", shared, private);
  CHILD(shared[PAGE] = 1);
  SHOW(ftruncate(fd, 5 * PAGE));
  shared = mremap(shared, 3 * PAGE, 5 * PAGE, MREMAP_MAYMOVE);
  strcpy(shared + 4 * PAGE, "grown");
  SHOW(msync(shared, 5 * PAGE, MS_SYNC));
  SHOW(msync(shared + 1, PAGE, MS_SYNC));
  SHOW(msync(shared, PAGE, MS_SYNC | MS_ASYNC));
  shared[4 * PAGE] = 'b';
  SHOW(munmap(shared, 5 * PAGE));
  SHOW(msync(shared, PAGE, MS_SYNC));
  BYTES(pread(fd, buffer, 6, 4 * PAGE));
  int reading = open("file", O_RDONLY);
  SHOW(mmap(NULL, PAGE, BOTH, MAP_SHARED, reading, 0));
  SHOW(mprotect(mmap(NULL, PAGE, PROT_READ, MAP_SHARED, reading, 0), PAGE, BOTH));
  SHOW(mmap(NULL, PAGE, PROT_READ, MAP_SHARED, fd, 1));
  SHOW(mmap(NULL, 0, PROT_READ, MAP_SHARED, fd, 0));
  SHOW(mmap(NULL, PAGE, PROT_READ, MAP_SHARED, open(".", O_RDONLY), 0));
  SHOW(ftruncate(fd, 3L << 30));
  shared = mmap(NULL, 3L << 30, BOTH, MAP_SHARED, fd, 0);
  strcpy(shared + (5L << 29), "far");
  SHOW(fsync(fd));
  BYTES(pread(fd, buffer, 4, 5L << 29));
  SHOW(ftruncate(fd, 2) + ftruncate(fd, PAGE));
  puts(shared);
}

static void memory(void) {
  SHOW((uintptr_t)mmap(NULL, PAGE, BOTH, ANONYMOUS | MAP_32BIT, -1, 0) < 1UL << 31);
  char *page = mmap(NULL, PAGE, BOTH, ANONYMOUS, -1, 0);
  SHOW(mmap(page, PAGE, BOTH, ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0));
  page[0] = 1;
  SHOW(madvise(page, PAGE, MADV_WIPEONFORK));
  CHILD(_exit(page[0]));
  SHOW(madvise(page, PAGE, MADV_DONTNEED) + page[0]);
  SHOW(mprotect(page, PAGE, PROT_READ));
  CHILD(page[0] = 1);
  char *shared = mmap(NULL, PAGE, BOTH, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  CHILD(shared[0] = 7);
  SHOW(shared[0]);
  char *heap = sbrk(10 * PAGE);
  SHOW(heap[9 * PAGE] + (char *)sbrk(0) - heap);
}

int main(void) {
  files();
  memory();
}
