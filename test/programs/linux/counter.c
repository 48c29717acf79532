// Threads add to a counter, and the program aborts if an addition is lost. It reads and writes under a lock, but lets go in between.
// With the argument "fixed" it does not, and with "spinning" it also holds a spin lock for all that time.
#include <assert.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { THREADS = 2, ADDITIONS = 20 };
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_spinlock_t outer;
static int counter, is_fixed, spins;

void *add(void *unused) {
  for (int left = ADDITIONS; left > 0; left--) {
    usleep(10000);
    if (spins) pthread_spin_lock(&outer);
    pthread_mutex_lock(&mutex);
    int seen = counter;
    if (!is_fixed) pthread_mutex_unlock(&mutex), pthread_mutex_lock(&mutex);
    counter = seen + 1;
    pthread_mutex_unlock(&mutex);
    if (spins) pthread_spin_unlock(&outer);
  }
  return unused;
}

int main(int count, char **arguments) {
  is_fixed = count > 1 && !strcmp(arguments[1], "fixed");
  spins = count > 1 && !strcmp(arguments[1], "spinning");
  pthread_spin_init(&outer, 0);
  printf("%ld processors\n", sysconf(_SC_NPROCESSORS_ONLN)), fflush(stdout);
  pthread_t threads[THREADS];
  for (int i = 0; i < THREADS; i++) pthread_create(&threads[i], 0, add, 0);
  for (int i = 0; i < THREADS; i++) pthread_join(threads[i], 0);
  assert(counter == THREADS * ADDITIONS);
  pause();
}
