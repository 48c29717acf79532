#include "show.h"
#include <linux/futex.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/mman.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static long turn;
static __thread long own;
static int ends[2];

static void *take_turns(void *place) {
  for (int round = 0; round < 20; round++, own++) {
    pthread_mutex_lock(&mutex);
    while (turn % 4 != (long)place) pthread_cond_wait(&changed, &mutex);
    turn++;
    pthread_cond_broadcast(&changed);
    pthread_mutex_unlock(&mutex);
  }
  return (void *)own;
}

static void *read_pipe(void *unused) { return (void *)read(ends[0], buffer, 1); }
static void *die_holding(void *lock) { return (void *)(long)pthread_mutex_lock(lock); }
static void *outlive(void *first) { pthread_join((pthread_t)first, NULL), exit(9); }
static void *replace(void *unused) { return (void *)(long)execl("/bin/sh", "sh", "-c", "exit 4", NULL); }

static pthread_t spawn(void *(*task)(void *), void *argument) {
  pthread_t thread;
  pthread_create(&thread, NULL, task, argument);
  return thread;
}

static long join(pthread_t thread) {
  void *result;
  pthread_join(thread, &result);
  return (long)result;
}

static void threads(void) {
  pthread_t all[4];
  for (long place = 0; place < 4; place++) all[place] = spawn(take_turns, (void *)place);
  for (long place = 0; place < 4; place++) SHOW(join(all[place]));
  SHOW(turn + own);
  pipe(ends);
  pthread_t reader = spawn(read_pipe, NULL);
  SHOW(pthread_setname_np(reader, "reader"));
  SHOW(pthread_getname_np(reader, buffer, 16));
  puts(buffer);
  usleep(2000);
  SHOW(pthread_cancel(reader) + (join(reader) == (long)PTHREAD_CANCELED));
  CHILD(spawn(outlive, (void *)pthread_self()); pthread_exit(NULL));
  CHILD(spawn(replace, NULL); pause());
}

static void futexes(void) {
  int word = 1, other = 5;
  struct timespec soon = {0, 1000000};
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, NULL));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 1, &soon));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT_BITSET, 1, &soon, NULL, 0));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAKE, 1));
  SHOW(syscall(SYS_futex, &word, FUTEX_CMP_REQUEUE, 1, 1, &other, 0));
  SHOW(pthread_mutex_lock(&mutex) + pthread_cond_timedwait(&changed, &mutex, &soon));
}

static void between_processes(void) {
  int fd = open("shared", O_RDWR | O_CREAT, 0666);
  ftruncate(fd, 4096);
  sem_t *here = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  sem_init(here, 1, 0);
  pid_t child = START(usleep(2000); sem_post(mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0)));
  SHOW(sem_wait(here) + ending_of(child));

  pthread_mutex_t *lock = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pthread_mutexattr_t robust;
  pthread_mutexattr_init(&robust);
  pthread_mutexattr_setpshared(&robust, PTHREAD_PROCESS_SHARED), pthread_mutexattr_setrobust(&robust, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(lock, &robust);
  join(spawn(die_holding, lock));
  SHOW(pthread_mutex_trylock(lock) == EOWNERDEAD);
  pthread_mutex_consistent(lock), pthread_mutex_unlock(lock);
  child = START(pthread_mutex_lock(lock); sem_post(here); usleep(2000); raise(SIGKILL));
  sem_wait(here);
  SHOW(pthread_mutex_lock(lock) == EOWNERDEAD);
}

int main(void) {
  threads();
  futexes();
  between_processes();
}
